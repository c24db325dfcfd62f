import { type Original, originalSetting, type SettingsOf } from '@ottla/connect'
import { z } from 'zod'
import { choice, duration, integer, required, text } from '../settings/setting.ts'
import { type Quickstart, quickstarts } from './quickstarts.ts'

export const datagenSettings = {
  'kafka.topic': required('The topic to write the records to.'),
  quickstart: choice(['', ...(Object.keys(quickstarts) as Quickstart[])], 'A built-in schema.'),
  'schema.string': text('', 'An Avro schema, with arg.properties that describe the values.'),
  'schema.filename': text('', 'A file that contains an Avro schema with arg.properties.'),
  'schema.keyfield': text('', 'The field that becomes the key.'),
  'max.interval': duration(500, 0, 'The longest wait between two records of a task, in milliseconds.'),
  iterations: integer(-1, -1, 'How many records each task writes; less than 1 is unlimited.'),
  'random.seed': z
    .string()
    .regex(/^-?\d*$/, 'it has to be an integer')
    .default('')
    .describe('The random seed. The same seed generates the same records.'),
}

export const datagenOriginal: Original = {
  name: "Confluent's Datagen source",
  settings: { 'generate.timeout': originalSetting.noEffect('The size of a record is limited instead.') },
}

export type DatagenSettings = SettingsOf<typeof datagenSettings>
