import { SimpleDateFormat } from '@ottla/java-compat/dates'
import { type ConfigDef, parseConfig } from '../config/config-def.ts'
import { DataError } from '../errors.ts'
import { JavaPattern, withConnectErrors } from '../java-formats.ts'
import type { Plugin, Transformation } from '../plugin.ts'

const regexSettings = {
  regex: { type: 'STRING', importance: 'HIGH', doc: 'The pattern that the whole name of the topic has to match.' },
  replacement: {
    type: 'STRING',
    importance: 'HIGH',
    doc: 'What takes the place of the name; $1 stands for what the first group of the pattern matched.',
  },
} as const satisfies ConfigDef

/** Sends records to another topic where the name of their own matches a pattern. */
export const regexRouter: Plugin<Transformation> = {
  className: 'org.apache.kafka.connect.transforms.RegexRouter',
  config: regexSettings,
  create: (properties) => {
    const { regex, replacement } = parseConfig(regexSettings, properties)
    const pattern = new JavaPattern(regex)
    return {
      apply: (record) =>
        pattern.matches(record.topic) ? { ...record, topic: pattern.replaceFirst(record.topic, replacement) } : record,
    }
  },
}

const timestampSettings = {
  'topic.format': {
    type: 'STRING',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the transform fills these in, and not JavaScript.
    default: '${topic}-${timestamp}',
    importance: 'HIGH',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: as above.
    doc: 'The name of the new topic, in which ${topic} and ${timestamp} stand for those of the record.',
  },
  'timestamp.format': {
    type: 'STRING',
    default: 'yyyyMMdd',
    importance: 'HIGH',
    doc: 'How the timestamp is written, as a pattern of java.text.SimpleDateFormat. It is always in UTC.',
  },
} as const satisfies ConfigDef

/** Sends records to a topic for their day, or for any other time. */
export const timestampRouter: Plugin<Transformation> = {
  className: 'org.apache.kafka.connect.transforms.TimestampRouter',
  config: timestampSettings,
  create: (properties) => {
    const config = parseConfig(timestampSettings, properties)
    // As in Java, a pattern that is not valid fails the records, and not the connector.
    let format: SimpleDateFormat | undefined
    return {
      apply: (record) => {
        if (record.timestamp === null) throw new DataError(`a record of the topic ${record.topic} has no timestamp`)
        format ??= withConnectErrors(() => new SimpleDateFormat(config['timestamp.format']))
        const timestamp = format.format(record.timestamp)
        const topic = config['topic.format'].replace(/\$\{topic\}/g, () => record.topic)
        return { ...record, topic: topic.replace(/\$\{timestamp\}/g, () => timestamp) }
      },
    }
  },
}
