package io.ackrecovery.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.Charsets;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.input.BOMInputStream;

/** Reads the text files that a user passes to a command, as editors and shells of any platform save them. */
public final class TextFile {

    public static final int KIB = 1024;
    public static final int MIB = 1024 * KIB;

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
        String source = option + " " + file;
        String text;
        try {
            text = decode(bytes(option, file, maxBytes), encoding);
        } catch (IOException malformed) {
            throw CommandFailed.usage(source + ": has bytes that are no valid text; save it as UTF-8");
        }
        if (text.indexOf(0) >= 0) {
            // Properties would take any such text, and have none of its keys.
            throw CommandFailed.usage(source + ": has NUL characters, so it is no text; save it as UTF-8");
        }
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    private static String decode(byte[] bytes, Charset encoding) throws IOException {
        // The mark of UTF-8 does not override an encoding that the format prescribes.
        ByteOrderMark utf8 = new ByteOrderMark(encoding.name(), 0xEF, 0xBB, 0xBF);
        try (BOMInputStream in = BOMInputStream.builder()
                .setByteArray(bytes)
                .setByteOrderMarks(
                        utf8,
                        ByteOrderMark.UTF_16LE,
                        ByteOrderMark.UTF_16BE,
                        ByteOrderMark.UTF_32LE,
                        ByteOrderMark.UTF_32BE)
                .get()) {
            return IOUtils.toString(new InputStreamReader(
                    in, Charsets.toCharset(in.getBOMCharsetName(), encoding).newDecoder()));
        }
    }

    /** As {@link #read(String, Path, int)}, for a parser that decodes the bytes itself. */
    public static byte[] bytes(String option, Path file, int maxBytes) {
        String source = option + " " + file;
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
