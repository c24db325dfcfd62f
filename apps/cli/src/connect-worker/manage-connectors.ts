import { readTextFile } from '@ottla/app-kit/text-file'
import type { ConnectorInfo, ValidationAnswer } from '@ottla/connect/worker'
import { connectorPath } from '@ottla/platform/internal/connect-api'
import { readConnector } from 'ottla-connect/connector-file'
import { type ConnectAccess, connectApi, requestConnect } from '../connection/connect-api.ts'
import { InputError } from '../errors/report.ts'
import { type OutputFormat, printOutcome, printRows, render } from '../output/format.ts'
import { yaml } from '../output/lazy-yaml.ts'

type Printing = ConnectAccess & { readonly output: OutputFormat }

type Reporting = ConnectAccess & { readonly output?: OutputFormat }

const warn = (line: string) => void process.stderr.write(`warning: ${line}\n`)
const say = (line: string) => void process.stdout.write(`${line}\n`)

export async function listConnectors(options: Printing): Promise<void> {
  const all = await connectApi(options).list(['status', 'info'])
  const rows = Object.entries(all).map(([name, { status, info }]) => {
    const count = (wanted: string) => status.tasks.filter(({ state }) => state === wanted).length
    return {
      name,
      type: status.type,
      state: status.connector.state,
      tasks: info.tasks.length,
      running: count('RUNNING'),
      failed: count('FAILED'),
      class: info.config['connector.class'],
    }
  })
  rows.sort((one, other) => one.name.localeCompare(other.name))
  printRows(rows, ['name', 'type', 'state', 'tasks', 'running', 'failed', 'class'], options.output)
}

export async function showStatus(name: string, options: Printing): Promise<void> {
  const status = await connectApi(options).status(name, 'lag', 'health')
  if (options.output !== 'table') return say(render(status, options.output))
  const parts = [
    { part: 'connector', ...status.connector },
    ...status.tasks.map((task) => ({ part: `task ${task.id}`, ...task })),
  ]
  printRows(
    parts.map((part) => ({
      ...part,
      worker: part.worker_id,
      health: part.health?.state ?? '-',
      lag: typeof part.lag_ms === 'number' ? `${(part.lag_ms / 1000).toFixed(1)} s` : '-',
    })),
    ['part', 'state', 'worker', 'lag', 'health'],
    'table',
  )
  for (const { part, trace } of parts) if (trace) say(`\n${part}: ${trace}`)
}

export async function showConfig(name: string, access: Reporting): Promise<void> {
  const config = await connectApi(access).config(name)
  printOutcome(render(config, 'json'), config, access.output)
}

export async function createConnector(
  file: string,
  options: Reporting & { readonly replace?: boolean },
): Promise<void> {
  const { name, settings, initialState } = readConnector(file)
  const connect = connectApi(options)
  const exists = options.replace === true && (await connect.names()).includes(name)
  await (exists ? connect.configure(name, settings) : connect.create(name, settings, initialState))
  // The connector exists now, so the command succeeds even if this extra request fails.
  await validate(file, { ...settings, name }, options).catch((error: Error) =>
    warn(`could not check for warnings: ${error.message}`),
  )
  const action = exists ? 'replace' : 'create'
  printOutcome(`${action}d ${name}`, { connector: name, action }, options.output)
}

export async function validateConnector(file: string, access: Reporting): Promise<void> {
  const { configs, warnings = [] } = await validate(file, readConnector(file).settings, access)
  const problems = configs.flatMap(({ value }) => value?.errors.map((error) => `  ${value.name}: ${error}`) ?? [])
  if (problems.length > 0) throw new InputError(`${file} is not valid:\n${problems.join('\n')}`)
  printOutcome(`${file} is valid`, { file, isValid: true, ...(warnings.length > 0 && { warnings }) }, access.output)
}

/** Validates a connector's settings, and prints the warnings. A Java worker sends none. */
async function validate(file: string, settings: ConnectorInfo['config'], access: ConnectAccess) {
  const className = settings['connector.class']
  if (!className) throw new InputError(`${file}: connector.class must be set`)
  const answer = await connectApi(access).validate<ValidationAnswer>(className, settings)
  for (const { message } of answer.warnings ?? []) warn(message)
  return answer
}

export async function setState(action: 'pause' | 'resume' | 'stop', name: string, access: Reporting): Promise<void> {
  await connectApi(access).setState(name, action)
  printOutcome(`asked ${name} to ${action}`, { connector: name, action }, access.output)
}

export async function restartConnector(
  name: string,
  options: Reporting & { readonly task?: string; readonly onlyFailed?: boolean },
): Promise<void> {
  const { task, onlyFailed = false } = options
  const connect = connectApi(options)
  await (task === undefined ? connect.restart(name, { onlyFailed }) : connect.restartTask(name, task))
  const what = task === undefined ? name : `task ${task} of ${name}`
  printOutcome(`asked ${what} to restart`, { connector: name, action: 'restart' }, options.output)
}

export async function deleteConnector(name: string, access: Reporting): Promise<void> {
  await connectApi(access).delete(name)
  printOutcome(`deleted ${name}`, { connector: name, action: 'delete' }, access.output)
}

/**
 * Prints, sets or resets a connector's offsets. They are passed on as text, because parsing would round 64-bit
 * integers.
 */
export async function manageOffsets(
  name: string,
  options: Reporting & { readonly set?: string; readonly reset?: boolean },
): Promise<void> {
  const path = `${connectorPath(name)}/offsets` as const
  if (options.set === undefined && !options.reset)
    return printOffsets(await requestConnect(options, `GET ${path}`), options.output)
  const body = options.set === undefined ? undefined : readTextFile(options.set).text
  const method = body === undefined ? 'DELETE' : 'PATCH'
  const { message } = JSON.parse(await requestConnect(options, `${method} ${path}`, body)) as { message: string }
  printOutcome(message, { connector: name, action: options.reset ? 'reset-offsets' : 'set-offsets' }, options.output)
}

/**
 * Prints a connector's offsets. The `table` format also prints the worker's JSON response, so that the output can be
 * passed to `--set`.
 */
function printOffsets(json: string, format: OutputFormat = 'table'): void {
  if (format === 'yaml') say(render(yaml().parse(json, { intAsBigInt: true }), format))
  // JSON strings cannot contain raw line breaks, so removing them is safe.
  else say(format === 'ndjson' ? json.replace(/\s*\n\s*/g, '') : json)
}

export async function listPlugins(options: Printing & { readonly all?: boolean }): Promise<void> {
  const plugins = await connectApi(options).plugins({ connectorsOnly: !options.all })
  printRows(plugins, ['class', 'type', 'version'], options.output)
}
