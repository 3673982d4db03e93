package io.ackrecovery.pulsar.compat;

import java.lang.reflect.AccessibleObject;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pulsar.PulsarVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which features a release of Pulsar allows. Immutable. */
public final class Compatibility {

    private static final Logger LOG = LoggerFactory.getLogger(Compatibility.class);
    private static final Compatibility BROKER = new Compatibility(Compatibility.class.getClassLoader());

    private final Map<Member, AccessibleObject> resolved = new EnumMap<>(Member.class);
    private final Set<Member> lacking = EnumSet.noneOf(Member.class);

    Compatibility(ClassLoader pulsar) {
        for (Member member : Member.values()) {
            if (member.isNeeded(pulsar)) {
                Declarations.find(member, pulsar)
                        .ifPresentOrElse(found -> resolved.put(member, found), () -> lacking.add(member));
            }
        }
    }

    public static Compatibility ofBroker() {
        return BROKER;
    }

    public boolean supports(Feature feature) {
        return missing(feature).isEmpty();
    }

    /**
     * Call this once, while the broker starts. Warns of each optional part of the recovery that is off.
     *
     * @param provider the broker's interface that the recovery implements
     * @throws IllegalStateException if the recovery itself lacks a member
     */
    public void require(Feature recovery, Class<?> provider) {
        UnsupportedPulsar.refuse(provider, missing(recovery));
        unsupportedParts(recovery).forEach(part -> LOG.warn("A feature of Ack Recovery is off: {}", part));
    }

    /** The optional parts of a recovery that are off, each with the reason. */
    public List<String> unsupportedParts(Feature recovery) {
        return recovery.optionalParts()
                .filter(part -> !supports(part))
                .map(part -> "%s, because Pulsar %s lacks %s"
                        .formatted(part, PulsarVersion.getVersion(), String.join(" and ", missing(part))))
                .toList();
    }

    private List<String> missing(Feature feature) {
        return lacking.stream()
                .filter(member -> member.feature == feature)
                .map(Member::toString)
                .toList();
    }

    /** Also false if this release does not need it. */
    boolean has(Member member) {
        return resolved.containsKey(member);
    }

    /** Never falls back: a caller that has not checked its feature fails. */
    AccessibleObject get(Member member) {
        AccessibleObject found = resolved.get(member);
        if (found == null) {
            throw new IllegalStateException("Pulsar lacks " + member);
        }
        return found;
    }
}
