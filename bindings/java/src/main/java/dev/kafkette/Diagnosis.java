package dev.kafkette;

/**
 * What the cluster saw during a test.
 *
 * @param cause a code for the likely cause, or null if nothing points at Kafka
 * @param text at most 15 lines, with the likely cause first
 * @param tracePath the HTML file with the trace, or null unless traces are on
 */
public record Diagnosis(String cause, String text, String tracePath) {}
