package io.ackrecovery.cli;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** Reads the text files that a user passes to a command, as editors and shells of any platform save them. */
public final class TextFile {

    public static final int KIB = 1024;
    public static final int MIB = 1024 * KIB;

    /** The byte-order mark of UTF-32LE begins with that of UTF-16LE, so UTF-32LE is tried first. */
    private static final List<Charset> MARKED = List.of(
            StandardCharsets.UTF_8,
            Charset.forName("UTF-32LE"),
            Charset.forName("UTF-32BE"),
            StandardCharsets.UTF_16LE,
            StandardCharsets.UTF_16BE);

    private TextFile() {}

    /**
     * Reads UTF-8, or UTF-16 or UTF-32 with a byte-order mark. The file may be a pipe.
     *
     * @param option the option that named the file, such as {@code --config}
     * @return the text without a byte-order mark, with {@code \n} for each line end
     * @throws CommandFailed with {@link ExitCode#USAGE}, naming option, file and cause, but no content
     */
    public static String read(String option, Path file, int maxBytes) {
        return read(option, file, maxBytes, StandardCharsets.UTF_8);
    }

    /** As {@link #read(String, Path, int)}, for a format that prescribes another encoding instead of UTF-8. */
    static String read(String option, Path file, int maxBytes, Charset encoding) {
        return load(option, file, maxBytes, encoding).text();
    }

    /**
     * As {@link #read(String, Path, int)}, for large files: keeps only the bytes in memory. Each reader starts at the
     * beginning, and returns line ends unchanged.
     */
    public static Supplier<Reader> readers(String option, Path file, int maxBytes) {
        return load(option, file, maxBytes, StandardCharsets.UTF_8)::reader;
    }

    /** The text is between the position and the limit of the buffer. */
    private record Encoded(ByteBuffer bytes, Charset encoding) {

        String text() {
            int start = bytes.arrayOffset() + bytes.position();
            return new String(bytes.array(), start, bytes.remaining(), encoding)
                    .replace("\r\n", "\n")
                    .replace('\r', '\n');
        }

        Reader reader() {
            int start = bytes.arrayOffset() + bytes.position();
            return new InputStreamReader(new ByteArrayInputStream(bytes.array(), start, bytes.remaining()), encoding);
        }
    }

    private static Encoded load(String option, Path file, int maxBytes, Charset encoding) {
        String source = option + " " + file;
        byte[] bytes = bytes(source, file, maxBytes);
        for (Charset marked : MARKED) {
            byte[] mark = "\uFEFF".getBytes(marked);
            if (Arrays.equals(mark, 0, mark.length, bytes, 0, Math.min(mark.length, bytes.length))) {
                ByteBuffer rest = ByteBuffer.wrap(bytes).position(mark.length);
                return validate(source, rest, marked.equals(StandardCharsets.UTF_8) ? encoding : marked);
            }
        }
        return validate(source, ByteBuffer.wrap(bytes), encoding);
    }

    private static byte[] bytes(String source, Path file, int maxBytes) {
        if (Files.isDirectory(file)) {
            throw unreadable(source, "it is a folder");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes);
            if (in.read() >= 0) {
                throw CommandFailed.usage(source + ": is larger than the limit of " + size(maxBytes));
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw unreadable(source, "it does not exist");
        } catch (AccessDeniedException e) {
            throw unreadable(source, "permission denied");
        } catch (IOException e) {
            throw unreadable(source, e.toString());
        }
    }

    private static Encoded validate(String source, ByteBuffer bytes, Charset encoding) {
        CharsetDecoder decoder = encoding.newDecoder();
        ByteBuffer rest = bytes.duplicate();
        CharBuffer chars = CharBuffer.allocate(64 * KIB);
        CoderResult result;
        do {
            result = decoder.decode(rest, chars.clear(), true);
            if (chars.flip().toString().indexOf(0) >= 0) {
                throw CommandFailed.usage(
                        source + ": is binary, or UTF-16 without a byte-order mark; save it as UTF-8");
            }
        } while (result.isOverflow());
        if (result.isError()) {
            String valid = new Encoded(bytes.limit(rest.position()), encoding).text();
            long line = 1 + valid.chars().filter(c -> c == '\n').count();
            throw CommandFailed.usage(source + ": line " + line + " is not valid " + encoding + "; save it as UTF-8");
        }
        return new Encoded(bytes, encoding);
    }

    private static CommandFailed unreadable(String source, String cause) {
        return CommandFailed.usage(source + ": must be a readable file (" + cause + ")");
    }

    private static String size(int bytes) {
        if (bytes % MIB == 0) {
            return bytes / MIB + " MiB";
        }
        return bytes % KIB == 0 ? bytes / KIB + " KiB" : bytes + " bytes";
    }
}
