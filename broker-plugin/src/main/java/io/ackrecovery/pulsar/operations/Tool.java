package io.ackrecovery.pulsar.operations;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The parts of this package that can be off without stopping the replay. Names their classes, and loads none. */
enum Tool {
    /** Creates the others, so they are off with it. */
    ADMIN_API("admin API and tools", "BrokerAdmin"),
    HANGING("check and commands for hanging transactions", "hanging.BrokerTransactions"),
    TOPIC_WATCH("watch of failed loads and held-back topics", "diagnose.TopicWatch"),
    DIAGNOSE("diagnose", "diagnose.BrokerDiagnoses"),
    REPAIR("repair", "repair.BrokerRepairs");

    private final String text;
    private final String mainClass;

    Tool(String text, String mainClass) {
        this.text = text;
        this.mainClass = Tool.class.getPackageName() + "." + mainClass;
    }

    /** The classes that must link, with all that they refer to. A repair loads coordinators through the commands. */
    Set<String> roots() {
        return this == REPAIR ? Set.of(mainClass, HANGING.mainClass) : Set.of(mainClass);
    }

    /** The classes that the tool refers to, but uses only if they link. */
    Set<String> optional() {
        return this == ADMIN_API
                ? Stream.of(values())
                        .filter(other -> other != this)
                        .map(other -> other.mainClass)
                        .collect(Collectors.toSet())
                : Set.of();
    }

    @Override
    public String toString() {
        return text;
    }
}
