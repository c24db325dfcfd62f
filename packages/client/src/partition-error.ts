import { type ErrorName, errorNameOf, errorText, KafkaError } from '@ottla/protocol'

/**
 * Builds the error for a partition's error code, with the broker's message or otherwise the code's standard
 * description.
 */
export function partitionError(code: number, topic: string, partition: number, message?: string | null): KafkaError {
  const errorName = errorNameOf(code)
  return new KafkaError(errorName, `${topic}-${partition}: ${message ?? errorText(errorName)}`)
}

const remedies: Partial<Record<ErrorName, string>> = {
  INVALID_SESSION_TIMEOUT:
    "Set session.timeout.ms between the broker's group.min.session.timeout.ms and group.max.session.timeout.ms.",
  INCONSISTENT_GROUP_PROTOCOL: 'Give all members a common partition.assignment.strategy, or use another group.id.',
  FENCED_INSTANCE_ID: 'Give each consumer its own group.instance.id.',
}

/** Returns an error's name and description, and the consumer setting that resolves it, if there is one. */
export function explainErrorName(errorName: ErrorName): string {
  return `${errorName}: ${errorText(errorName)} ${remedies[errorName] ?? ''}`.trimEnd()
}
