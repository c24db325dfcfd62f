import { existsSync } from 'node:fs'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { type AnyPlugin, BUILT_IN_VERSION, searchPlugins, shortNames } from '@ottla/connect/worker'
import { Command } from 'commander'
import { UsageError } from '../errors/report.ts'
import { collectValues } from '../flags/value-parsers.ts'
import { print, printLines } from '../output/print-text.ts'
import { commandTool } from './runner/command-tool.ts'
import { warn } from './runner/flag-tool.ts'

interface Places {
  readonly pluginLocation?: readonly string[]
  readonly pluginPath?: readonly string[]
  readonly workerConfig?: readonly string[]
  readonly dryRun?: boolean
}

const COLUMNS = 'pluginName firstAlias secondAlias pluginVersion pluginType isLoadable hasManifest pluginLocation'
/** Kafka's exit code for a plugin path that cannot be read. */
const UNREADABLE = 3

export const main = commandTool(() => {
  const tool = new Command('connect-plugin-path').description(
    'Show which Connect plug-ins a worker would load from a directory.',
  )
  const add = (name: string, description: string) =>
    tool
      .command(name)
      .description(description)
      .option('--plugin-location <path>', 'one package or JavaScript file', collectValues)
      .option(
        '--plugin-path <paths>',
        'directories of packages or JavaScript files, separated by commas',
        collectValues,
      )
      .option('--worker-config <file>', 'a worker properties file, whose plugin.path is used', collectValues)
  add('list', 'Load the plug-ins and list them.').action(list)
  add('sync-manifests', 'Load the plug-ins. JavaScript modules need no manifests, so nothing is written.')
    .option('--dry-run', 'has no effect')
    .option('--keep-not-found', 'has no effect')
    .action(syncManifests)
  return tool
})

async function list(places: Places): Promise<void> {
  const found = await search(places)
  if (found === undefined) return
  const rows = found.flatMap(({ path, plugins }) => plugins.map((plugin) => [...columnsOf(plugin), path].join('\t')))
  const totals = ['Total plugins:      ', 'Loadable plugins:   ', 'Compatible plugins: ']
  printLines([COLUMNS.replaceAll(' ', '\t'), ...rows, '', ...totals.map((label) => `${label}\t${rows.length}`)])
}

async function syncManifests(places: Places): Promise<void> {
  if ((await search(places)) === undefined) return
  if (places.dryRun) print('Dry run started: No changes will be committed.')
  print('Scanning for plugins...', 'No changes required.')
}

/**
 * Searches for plug-ins and warns about files that fail to load, such as JARs. Returns `undefined` if a path does not
 * exist.
 */
async function search({ pluginLocation = [], pluginPath = [], workerConfig = [] }: Places) {
  if (pluginLocation.length + pluginPath.length + workerConfig.length === 0) {
    throw new UsageError('give --plugin-location, --plugin-path or --worker-config')
  }
  const ofWorkers = workerConfig.map((file) => new Map(readSettingsFile(file).entries).get('plugin.path') ?? '')
  const folders = [...pluginPath, ...ofWorkers].flatMap((text) => text.split(',').map((path) => path.trim()))
  const paths = [...pluginLocation, ...folders.filter((path) => path !== '')]
  const missing = paths.find((path) => !existsSync(path))
  if (missing !== undefined) {
    warn(`${missing} does not exist`)
    process.exitCode = UNREADABLE
    return undefined
  }
  const found = await searchPlugins({ paths })
  for (const { path, problem } of found) if (problem !== undefined) warn(`${path}: ${problem}`)
  return found
}

function columnsOf(plugin: AnyPlugin): string[] {
  const { className, kind = 'transformation', version = BUILT_IN_VERSION } = plugin as AnyPlugin & { version?: string }
  const [first = className, second] = new Set(shortNames(className))
  return [className, first, second ?? 'N/A', version, kind, 'true', 'true']
}
