/** Runs a tool with its arguments, and sets the exit code. */
export type ToolMain = (args: readonly string[]) => Promise<void>

/**
 * The Kafka release whose flags and output the tools match. `--version` prints it, because scripts choose flags by
 * version.
 */
export const KAFKA_VERSION = '4.4.0'
