import { messageOf } from '@ottla/platform'
import { checkedSource } from '../settings/checked.ts'
import { datagenOriginal, datagenSettings } from './settings.ts'

/** A source connector that generates random records from an Avro schema. */
export const datagenSource = checkedSource({
  name: 'io.confluent.kafka.connect.datagen.DatagenConnector',
  settings: datagenSettings,
  listTopics: (settings) => [settings['kafka.topic']],
  original: datagenOriginal,
  supportsExactlyOnce: () => true,
  alterOffsets: () => true,
  tasks: (_settings, tasksMax) => Array.from({ length: tasksMax }, () => ({})),
  validate: async (settings) => {
    const [name, ...others] = (['quickstart', 'schema.string', 'schema.filename'] as const).filter(
      (one) => settings[one],
    )
    if (name === undefined || others.length > 0)
      return { quickstart: 'exactly one of quickstart, schema.string and schema.filename has to be set' }
    try {
      const recordAt = await (await import('./datagen-task.ts')).recordMaker(settings, 'trial')
      recordAt(0)
      return undefined
    } catch (error) {
      return { [name]: `${name} is not valid: ${messageOf(error)}` }
    }
  },
  start: async (settings, context) => (await import('./datagen-task.ts')).startDatagen(settings, context),
})
