/**
 * The expression language of APPLY and FILTER: its values, parser, operators and functions. It may use {@code content}
 * and {@code error}. Read {@link ExpressionParser} first, and then {@link Evaluator}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.expression;

import org.jspecify.annotations.NullMarked;
