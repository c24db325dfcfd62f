/**
 * The functions to call when a Kafka that had started has closed. The published bundle saves its compiled code then,
 * because test runners kill their workers without an `exit` event.
 */
export const closeListeners: (() => void)[] = []
