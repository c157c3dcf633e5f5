package io.ringtail.bench;

import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * A benchmark or an example as a command: where it prints, and how it fails. A wrong option is an {@link
 * IllegalArgumentException}, and any other failure is an {@link IOException}. Confined to the main thread.
 */
@Command(mixinStandardHelpOptions = true, showDefaultValues = true)
public abstract class Subcommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    protected CommandSpec spec;

    /** Returns the exit code. */
    protected abstract int run() throws IOException;

    @Override
    public final Integer call() {
        try {
            return run();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            progress("ringtail: " + e.getMessage());
            return 1;
        }
    }

    /** Prints a line of the result. */
    protected final void say(Object line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation's library is not on the class path
    protected final void say(String format, Object... values) {
        say(String.format(Locale.ROOT, format, values));
    }

    /** Prints a line to the standard error. */
    protected final void progress(String line) {
        spec.commandLine().getErr().println(line);
        spec.commandLine().getErr().flush();
    }

    public static void requireWithin(String option, Number value, Number min, Number max) {
        if (!(value.doubleValue() >= min.doubleValue() && value.doubleValue() <= max.doubleValue())) {
            throw new IllegalArgumentException(option + " " + value + ", must be " + min + " to " + max);
        }
    }
}
