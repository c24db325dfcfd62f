import { DataError } from '@ottla/connect-data'
import { SimpleDateFormat } from '@ottla/java-compat/dates'
import { type ConfigDef, parseConfig } from '../config/config-def.ts'
import { JavaPattern, withConnectErrors } from '../java-formats.ts'
import type { Plugin, Transformation } from '../plugin.ts'

const regexSettings = {
  regex: { type: 'STRING', importance: 'HIGH', doc: 'The regular expression that the whole topic name must match.' },
  replacement: {
    type: 'STRING',
    importance: 'HIGH',
    doc: 'The new topic name. $1 is replaced with the match of the first group.',
  },
} as const satisfies ConfigDef

/** Renames a record's topic if it matches a regular expression. */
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
    doc: 'The new topic name, in which ${topic} and ${timestamp} are replaced with those of the record.',
  },
  'timestamp.format': {
    type: 'STRING',
    default: 'yyyyMMdd',
    importance: 'HIGH',
    doc: 'How the timestamp is written, as a pattern of java.text.SimpleDateFormat. It is always in UTC.',
  },
} as const satisfies ConfigDef

/** Routes each record to a topic whose name includes the record's formatted timestamp. */
export const timestampRouter: Plugin<Transformation> = {
  className: 'org.apache.kafka.connect.transforms.TimestampRouter',
  config: timestampSettings,
  create: (properties) => {
    const config = parseConfig(timestampSettings, properties)
    // As in Java, an invalid pattern fails each record instead of the connector.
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
