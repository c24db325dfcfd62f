import type { SubjectStrategy } from '@ottla/broker-config'

export type { SubjectStrategy }

/** The keys or the values of a topic. It stays the same object while settings stay as they are. */
export interface SchemaPlace {
  readonly topic: string
  readonly part: 'key' | 'value'
  readonly strategy: SubjectStrategy
}

/** Knows the schemas of a registry. The program that runs the broker supplies it. */
export interface SchemaIds {
  /**
   * Whether a schema, by its id or its GUID, belongs to a subject of this place. It gives a promise only where it has to ask, and
   * rejects where no registry answers.
   */
  belongs(id: number | string, place: SchemaPlace): boolean | Promise<boolean>
}
