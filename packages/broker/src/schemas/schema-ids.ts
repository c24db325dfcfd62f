import type { SubjectStrategy } from '@ottla/broker-config'

export type { SubjectStrategy }

/**
 * Identifies what is validated against schemas: either the keys or the values of one topic, with their subject name
 * strategy. The same object is reused until the settings change, so it can be a cache key.
 */
export interface SchemaPlace {
  readonly topic: string
  readonly part: 'key' | 'value'
  readonly strategy: SubjectStrategy
}

/** Looks up schemas in a registry. The application that runs the broker provides it. */
export interface SchemaIds {
  /**
   * Whether a schema, given by id or GUID, is registered under a subject for the topic's keys or values that `place`
   * identifies. Returns a promise only if the registry must be asked. The promise rejects if no registry responds.
   */
  belongs(id: number | string, place: SchemaPlace): boolean | Promise<boolean>
}
