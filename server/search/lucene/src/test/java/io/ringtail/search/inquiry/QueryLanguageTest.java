package io.ringtail.search.inquiry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which documents a query finds. */
class QueryLanguageTest {
    private SampleCluster index;

    @BeforeEach
    void load() throws IOException {
        index = new SampleCluster("""
            SCHEMA title TEXT body TEXT INDEXEMPTY code TEXT NOSTEM tag TAG INDEXEMPTY INDEXMISSING
            exact TAG CASESENSITIVE SEPARATOR ; n NUMERIC at GEO v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2
            """);
        index.hash(
                "a", "title `Hello, World` body `the kings are running` tag `Red, dark blue` n 1 at 13.4,52.5 v f32:1");
        index.hash("b", "title hello body `goodbye moon world` tag `a-b@c.d,x|y` exact `Ab;c,d` n 2.5 v f32:2");
        // So each query meets a segment, and documents on the heap.
        index.nodes.getFirst().refresh();
        index.hash(
                "c", "title `goodbye moon` body `` code `running e\\-mail snake_case` tag `` n -inf at `2.35 48.85`");
        index.hash("d", "title `ÄPFEL king` body `one two three four` n -0 v f32:4");
    }

    @AfterEach
    void close() throws IOException {
        index.close();
    }

    @Test
    void wordsAreFoldedSplitAndStemmed() throws IOException {
        index.expectKeys("DIALECT 2", """
            HELLO -> a b
            hello,world -> a b
            äpfel -> d
            king -> a d
            kings -> a d
            "kings" -> a
            run -> a
            @code:running -> c
            @code:run -> none
            e\\-mail -> c
            snake -> none
            snake_case -> c
            the -> none
            the hello | is -> a b
            @title|code:running -> c
            @body:"" -> c
            @title:'' -> -Use `INDEXEMPTY` in field creation in order to index and query for empty strings
            """);
        index.expectKeys("VERBATIM", "kings -> a\n");
        index.expectKeys("INFIELDS 1 title", "world -> a\n@body:world -> none\n");
        index.expectKeys("NOSTOPWORDS", "the hello -> none\n");
    }

    @Test
    void patternsMatchWordsAndNoStems() throws IOException {
        index.expectKeys("DIALECT 2 PARAMS 2 p HEL", """
            hel* -> a b
            $p* -> a b
            h* -> none
            *oon -> b c
            *run -> none
            *oodb* -> b c
            w'?pf*l' -> d
            w'h*x' -> none
            %wurld% -> a b
            %wrold% -> none
            %%wrold%% -> a b
            %%%wxyzd%%% -> a b
            %apfel% -> d
            """);
    }

    @Test
    void dialectsBindDifferently() throws IOException {
        index.expectKeys("DIALECT 1", """
            -hello world -> c d
            @title:hello world -> a
            @title:king|moon -> c d
            hello world | "goodbye" moon -> b c
            @n:[1 1] | @n:[2 3] @tag:{red} -> a
            @title:'world hello' -> a
            ( (@title:hello) (-@tag:{red}) ) -> b
            (@someText:"the quick brown") -> -Syntax error at offset 12 near the
            @nosuch:hello -> none
            @title:{hello} -> none
            (*) -> -Syntax error at offset 1 near\s
            $p -> -Syntax error at offset 0 near\s
            """);
        index.expectKeys("DIALECT 2", """
            -hello moon -> c
            @title:hello world -> a b
            hello world | "goodbye" moon -> a b c
            @n:[2 3] | @n:[1 1] @tag:{red} -> a b
            @title:'world hello' -> none
            (*) -> a b c d
            ~hello -> a b c d
            moon ~hello -> b c
            -hello -moon -> d
            @nosuch:hello -> -Unknown field at offset 0 near nosuch
            @title:{hello} -> -Expected a TAG field at offset 0 near title
            $p -> -No such parameter `p`
            (hello -> -Syntax error at offset 6 near hello
            hello | -> -Syntax error at offset 7 near hello
            """);
    }

    @Test
    void positionsSkipStopWordsAndRunOnThroughFields() throws IOException {
        index.expectKeys("DIALECT 2", """
            "kings running" -> a
            "world kings" -> a
            "world hello" -> none
            "hello hello" -> none
            (one four)=>{$slop: 2} -> d
            (one four)=>{$slop: 1} -> none
            (four one)=>{$slop: 2; $inorder: true;} -> none
            """);
        index.expectKeys("SLOP 0 DIALECT 2", """
            two one -> d
            one three -> none
            one one -> none
            one (moon | tw*) -> d
            (one two) (three four) -> d
            one two @n:[0 0] -> d
            """);
        index.expectKeys("INORDER DIALECT 2", "one four -> d\nfour one -> none\n");
    }

    @Test
    void tagsAreWholeValues() throws IOException {
        index.expectKeys("DIALECT 2 PARAMS 4 t x|y e ``", """
            @tag:{RED} -> a
            @tag:{ dark   blue } -> a
            @tag:{dark\\ blue | x\\|y} -> a b
            @tag:{dark} -> none
            @tag:({red}|{dark} | {x\\|y}) -> a b
            @tag:({red}) -> a
            @tag:({red}|dark) -> -Syntax error at offset 12 near dark
            @tag:{a\\-b\\@c\\.d} -> b
            @tag:{"a-b@c.d"} -> b
            @tag:{$t} -> b
            @tag:{$e} -> c
            @tag:{""} -> c
            @tag:{da* | *c.d} -> a b
            @tag:{w'r?d'} -> a
            @exact:{ab} -> none
            @exact:{Ab} @exact:{c\\,d} -> b
            ismissing(@tag) -> d
            -ismissing(@tag) -> a b c
            ismissing(@n) -> -'ismissing' requires field 'n' to be defined with 'INDEXMISSING'
            @tag:{} -> -Syntax error at offset 6 near tag
            """);
    }

    @Test
    void rangesHaveOpenAndClosedEnds() throws IOException {
        index.expectKeys("DIALECT 2 PARAMS 6 x 1 u km q f32:2", """
            @n:[1 2.5] -> a b
            @n:[(1 +inf] -> b
            @n:[-inf ($x] -> c d
            @n:[(-inf 0] -> d
            @n:[-$x -0] -> d
            @n:[2.5] -> b
            @n:[3 1] -> none
            @n>=1 -> a b
            @n<0 -> c
            @n!=1 -> b c d
            @n==$x -> a
            @at:[13.41 52.5 1 $u] -> a
            @at:[13.41 52.5 600 m] -> none
            @at:[13.41 52.5 600 mi] -> a c
            @at:[13 91 1 m] -> -Invalid GeoFilter lat/lon
            @at:[WITHIN $x] -> -GEOSHAPE is not supported
            @v:[VECTOR_RANGE 1 $q] -> a b
            @v:[VECTOR_RANGE 1 $q] -@n:[1 1] | @title:moon -> b c
            """);
        index.expectKeys("FILTER n (1 inf", "hello -> b\n");
        index.expectKeys("GEOFILTER at 2.35 48.85 1 km", "* -> c\n");
        index.expectKeys("INKEYS 2 b c", "hello -> b\n");
    }

    @Test
    void deepAndWideQueriesRunUpToTheirBounds() throws IOException {
        String deep = "(hello (moon | ".repeat(127) + "world" + "))".repeat(127);
        String wide = IntStream.range(0, 2000).mapToObj(i -> "w" + i + " | ").collect(Collectors.joining()) + "moon";
        index.expectKeys("DIALECT 2", deep + " -> a b\n" + wide + " -> b c\n");
        index.expectKeys("DIALECT 2", "(".repeat(300) + " -> -A query may be nested at most 256 deep\n");
        assertThat(index.run("SEARCH `" + "ab ".repeat(20_000) + "`"))
                .isEqualTo("-A query may have at most 16384 words and conditions");
        assertThat(index.run("SEARCH `" + "ab ".repeat(12_000) + "`"))
                .startsWith("-A query may have at most 32768 clauses");
    }
}
