import { type MetadataRecord, metadataRecord } from './record.ts'

/** Builds the feature records of `bootstrap.checkpoint`. A feature at level 0 has no record. */
export function bootstrapRecords(features: ReadonlyMap<string, number>): MetadataRecord[] {
  return [...features]
    .filter(([, featureLevel]) => featureLevel !== 0)
    .map(([name, featureLevel]) => metadataRecord('featureLevel', 0, { name, featureLevel }))
}
