import { type Original, originalSetting, type SettingsOf } from '@ottla/connect'
import { JavaPattern } from '@ottla/connect/formats'
import { TimeZone } from '@ottla/java-compat/time-zone'
import { z } from 'zod'
import {
  choice,
  duration,
  flag,
  integer,
  list,
  only,
  parsable,
  problemOf,
  rejectedPrefixes,
  required,
  text,
} from '../settings/setting.ts'
import { formOf } from '../text/date-reader.ts'
import { encodingOf } from '../text/text-file.ts'
import { parseSchemaSetting } from './schema-setting.ts'

const sortOrders = ['NameAsc', 'NameDesc', 'LengthAsc', 'LengthDesc', 'LastModifiedAsc', 'LastModifiedDesc'] as const
const charset = parsable('', encodingOf, 'The encoding of the files. Empty detects UTF-8, UTF-16 and Windows-1252.')

export const folderSettings = {
  topic: required('The topic to write the records to.'),
  'input.path': required('The directory to read files from.'),
  'input.file.pattern': required('A regular expression that the whole name of a file has to match.').superRefine(
    (pattern, context) => {
      const problem = problemOf(() => new JavaPattern(pattern))
      if (problem !== undefined) context.addIssue(problem)
    },
  ),
  'input.path.walk.recursively': flag(false, 'Whether files in subdirectories are read too.'),
  'finished.path': text('', 'The directory to which finished files are moved.'),
  'error.path': required('The directory to which files with an error are moved.'),
  'cleanup.policy': choice(['MOVE', 'MOVEBYDATE', 'DELETE', 'NONE'], 'What happens to a finished file.'),
  'cleanup.policy.maintain.relative.path': flag(false, 'Whether empty subdirectories of input.path are kept.'),
  'halt.on.error': flag(
    true,
    'Whether the task fails after a file with an error, instead of continuing with the next file.',
  ),
  'file.minimum.age.ms': integer(0, 0, 'How long a file must be unchanged before it is read; half a second at least.'),
  'files.sort.attributes': z.array(z.enum(sortOrders)).default(['NameAsc']).describe('The order of the files.'),
  'file.buffer.size.bytes': integer(131_072, 1, 'How much of a file is read at once.'),
  'file.charset': charset,
  'processing.file.extension': z
    .string()
    .regex(/^[^/\\]*\.[^/\\]+$/, 'it has to be a file extension with its dot')
    .default('.PROCESSING')
    .describe('The extension of the empty file that marks a file while it is read.'),
  'batch.size': integer(1000, 1, 'The maximum number of records in one poll.'),
  'empty.poll.wait.ms': duration(500, 1, 'The delay between directory listings when there are no new files.'),
  'timestamp.mode': choice(['PROCESS_TIME', 'FILE_TIME', 'FIELD'], 'Where the timestamp of a record comes from.'),
  'metadata.location': choice(['HEADERS', 'NONE'], "Whether to add headers with the file's name, size and offset."),
  'metadata.field': only('metadata'),
  'task.partitioner': only('ByName'),
  'task.index': integer(0, 0, 'Set by the connector for each task.'),
  'task.count': integer(1, 1, 'Set by the connector for each task.'),
}

export const schemaSettings = {
  ...folderSettings,
  'key.schema': parsable('', parseSchemaSetting, 'The schema of the keys, as JSON.'),
  'value.schema': parsable('', parseSchemaSetting, 'The schema of the values, as JSON.'),
  'schema.generation.enabled': flag(
    false,
    'Whether to generate a missing schema from the file, with optional string fields.',
  ),
  'schema.generation.key.fields': list([], 'The fields of a generated key.'),
  'schema.generation.key.name': text(
    'com.github.jcustenborder.kafka.connect.model.Key',
    'The name of a generated key schema.',
  ),
  'schema.generation.value.name': text(
    'com.github.jcustenborder.kafka.connect.model.Value',
    'The name of a generated value schema.',
  ),
  'parser.timestamp.date.formats': z
    .array(parsable('', formOf, 'A pattern.'))
    .default(["yyyy-MM-dd'T'HH:mm:ss", "yyyy-MM-dd' 'HH:mm:ss"])
    .describe('Java SimpleDateFormat patterns, which are tried in order before the built-in unambiguous formats.'),
  'parser.timestamp.timezone': parsable(
    'UTC',
    (name) => TimeZone.of(name),
    'The time zone for timestamps that do not specify one.',
  ),
  'parser.decimal.separator': choice(
    ['', '.', ','],
    'The decimal separator in numbers. Empty means a point, and rejects ambiguous numbers such as 1,234.',
  ),
  'timestamp.field': text('', 'The Timestamp field for timestamp.mode=FIELD.'),
}

const character = (doc: string) => z.int().min(0).max(0xffff).optional().describe(doc)

export const csvSettings = {
  ...schemaSettings,
  'csv.first.row.as.header': flag(false, 'Whether the first row names the columns.'),
  'csv.case.sensitive.field.names': flag(false, 'Whether a column matches a field only in the same letter case.'),
  'csv.skip.lines': integer(0, 0, 'How many lines come before the header or the first row.'),
  'csv.separator.char': character(
    'The character code of the separator, such as 9 for a tab. By default it is detected.',
  ),
  'csv.quote.char': character('The character code of the quote. The default is 34.'),
  'csv.escape.char': character('The character code that escapes a quote inside quotes. The default is 92.'),
  'csv.rfc.4180.parser.enabled': flag(false, 'Whether a quote within quotes is always doubled, and never escaped.'),
  'csv.ignore.leading.whitespace': flag(true, 'Whether spaces are allowed before an opening quote.'),
  'csv.null.field.indicator': choice(
    ['NEITHER', 'EMPTY_SEPARATORS', 'EMPTY_QUOTES', 'BOTH'],
    'Which empty strings are null.',
  ),
  'csv.file.charset': charset,
  'csv.strict.quotes': only('false'),
  'csv.ignore.quotations': only('false'),
  'csv.keep.carriage.return': choice(
    ['auto', 'true', 'false'],
    'Whether a quoted CR or CRLF is kept instead of becoming LF. With auto, it is kept unless it also ends the rows.',
  ),
}

export function spoolDirOriginal(format: string): Original {
  return {
    name: `The SpoolDir source for ${format}`,
    failsTask: /^(csv|input|files?|cleanup|parser|schema\.generation|timestamp|metadata)\./,
    settings: {
      'csv.verify.reader': originalSetting.noEffect('Read errors are always reported.'),
      ...rejectedPrefixes('csv.', 'input.', 'file.', 'files.', 'cleanup.', 'parser.', 'schema.generation.'),
      ...rejectedPrefixes('timestamp.', 'metadata.'),
    },
  }
}

export type FolderSettings = SettingsOf<typeof folderSettings>
export type SchemaSettings = SettingsOf<typeof schemaSettings>
export type CsvSettings = SettingsOf<typeof csvSettings>
