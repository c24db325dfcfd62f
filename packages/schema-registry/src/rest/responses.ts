import type { SchemaVersion } from '../registry/records.ts'

/** The response format: that of Confluent Schema Registry 8, or of version 7, which older tools expect. */
export type Profile = '7' | '8'

/** Formats schemas for REST responses. Empty fields are omitted. */
export class Responses {
  readonly #isOld: boolean

  constructor(profile: Profile) {
    this.#isOld = profile === '7'
  }

  /** Formats a schema without its subject, version and ID. */
  schema({ guid, schemaType, references, metadata, ruleSet, schema, timestampMs }: SchemaVersion) {
    return {
      ...(!this.#isOld && { guid }),
      ...(!(this.#isOld && schemaType === 'AVRO') && { schemaType }),
      ...(references.length > 0 && { references }),
      ...(metadata !== undefined && { metadata }),
      ...(ruleSet !== undefined && { ruleSet }),
      schema,
      ...(timestampMs !== undefined && !this.#isOld && { ts: timestampMs }),
    }
  }

  version(found: SchemaVersion) {
    const { subject, version, id, isDeleted } = found
    return { subject, version, id, ...this.schema(found), ...(isDeleted && { deleted: true }) }
  }

  registration(found: SchemaVersion) {
    return this.#isOld ? { id: found.id } : { id: found.id, version: found.version, ...this.schema(found) }
  }
}
