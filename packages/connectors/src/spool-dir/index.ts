import { constants } from 'node:fs'
import { access, stat } from 'node:fs/promises'
import { resolve } from 'node:path'
import { ConnectError, type PlaceOffset, type SettingProblems, type SourceContext } from '@ottla/connect'
import { logicalTypeOf } from '@ottla/connect/formats'
import { messageOf } from '@ottla/platform'
import { checkedSource } from '../settings/checked.ts'
import type { FileFormat } from './file-format.ts'
import { parseSchemaSetting } from './schema-setting.ts'
import {
  csvSettings,
  type FolderSettings,
  folderSettings,
  type SchemaSettings,
  schemaSettings,
  spoolDirOriginal,
} from './settings.ts'

const javaPackage = 'com.github.jcustenborder.kafka.connect.spooldir'

const folderSource = {
  listTopics: ({ topic }: { readonly topic: string }) => [topic],
  supportsExactlyOnce: () => true,
  alterOffsets: (_settings: unknown, offsets: readonly PlaceOffset[]) => {
    for (const { partition, offset } of offsets) {
      if (offset !== null && (typeof partition.fileName !== 'string' || !Number.isSafeInteger(offset.offset)))
        throw new ConnectError('a partition needs a fileName, and its offset an integer named offset')
    }
    return true
  },
  tasks: (_settings: unknown, count: number) =>
    Array.from({ length: count }, (_, index) => ({ 'task.index': index, 'task.count': count })),
}

/** A source connector that produces a struct for each row of the CSV files in a directory. */
export const csvFolderSource = checkedSource({
  ...folderSource,
  name: `${javaPackage}.SpoolDirCsvSourceConnector`,
  original: spoolDirOriginal('CSV'),
  settings: csvSettings,
  validate: (settings) => schemaProblems(settings),
  start: async (settings, context) => {
    const { csvFormat } = await import('./csv-format.ts')
    return startTask(settings, context, csvFormat(settings, context))
  },
})

/** A source connector that produces a struct for each object in the JSON files in a directory. */
export const jsonFolderSource = checkedSource({
  ...folderSource,
  name: `${javaPackage}.SpoolDirJsonSourceConnector`,
  original: spoolDirOriginal('JSON'),
  settings: schemaSettings,
  validate: schemaProblems,
  start: async (settings, context) => {
    const { jsonFormat } = await import('./json-format.ts')
    return startTask(settings, context, jsonFormat(settings, context))
  },
})

/** A source connector that produces a JSON string for each value in the JSON files in a directory. */
export const schemalessJsonFolderSource = checkedSource({
  ...folderSource,
  name: `${javaPackage}.SpoolDirSchemaLessJsonSourceConnector`,
  original: spoolDirOriginal('schemaless JSON'),
  settings: folderSettings,
  validate: schemalessProblems,
  start: async (settings, context) => startTask(settings, context, (await import('./json-format.ts')).schemalessJson),
})

/** A source connector that produces a string for each line of the files in a directory. */
export const lineFolderSource = checkedSource({
  ...folderSource,
  name: `${javaPackage}.SpoolDirLineDelimitedSourceConnector`,
  original: spoolDirOriginal('lines'),
  settings: folderSettings,
  validate: schemalessProblems,
  start: async (settings, context) => startTask(settings, context, (await import('./line-format.ts')).lineFormat),
})

async function startTask(settings: FolderSettings, context: SourceContext, format: FileFormat) {
  const { FolderTask } = await import('./folder-task.ts')
  return new FolderTask(settings, context, format)
}

async function folderProblems(settings: FolderSettings): Promise<SettingProblems> {
  const problemOf = async (name: 'input.path' | 'error.path' | 'finished.path') => {
    const path = settings[name]
    if (path === '') return `${name} has to be set for cleanup.policy=${settings['cleanup.policy']}`
    if (name !== 'input.path' && resolve(path) === resolve(settings['input.path']))
      return `${name} must differ from input.path`
    try {
      await access(path, constants.W_OK)
      return (await stat(path)).isDirectory() ? undefined : `${name} is ${path}, which is not a folder`
    } catch (error) {
      return `${name} has to be a writable folder: ${messageOf(error)}`
    }
  }
  return {
    'input.path': await problemOf('input.path'),
    'error.path': await problemOf('error.path'),
    'finished.path': settings['cleanup.policy'].startsWith('MOVE') ? await problemOf('finished.path') : undefined,
  }
}

async function schemalessProblems(settings: FolderSettings): Promise<SettingProblems> {
  const problem =
    settings['timestamp.mode'] === 'FIELD' ? 'timestamp.mode=FIELD needs a connector with schemas' : undefined
  return { ...(await folderProblems(settings)), 'timestamp.mode': problem }
}

async function schemaProblems(settings: SchemaSettings): Promise<SettingProblems> {
  const problems = { ...(await folderProblems(settings)) }
  const { 'value.schema': valueSchema, 'timestamp.field': field } = settings
  if (valueSchema === '' && !settings['schema.generation.enabled'])
    problems['value.schema'] = 'value.schema has to be set, unless schema.generation.enabled is true'
  if (settings['timestamp.mode'] !== 'FIELD') return problems
  const fields = valueSchema === '' ? [] : parseSchemaSetting(valueSchema).fields!
  if (!fields.some(({ name, schema }) => name === field && logicalTypeOf(schema) === 'timestamp' && !schema.optional))
    problems['timestamp.field'] = 'timestamp.field has to name a Timestamp of value.schema that is not optional'
  return problems
}
