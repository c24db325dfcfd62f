import type { ConnectorContext, SourcePosition } from '@ottla/connect'

/** Stores a note without waiting, because the task's own open transaction can delay the store. */
export function storeNote({ notes, logger }: ConnectorContext, name: string, note: SourcePosition): void {
  notes?.store(name, note).catch((error: unknown) => logger.warn({ name, error }, 'could not store a note of the task'))
}
