import { existsSync, statSync } from 'node:fs'
import { hostname } from 'node:os'
import { dirname, join, resolve as resolvePath } from 'node:path'
import { exitCode } from '@ottla/app-kit/exit-code'
import { folderPath } from '@ottla/app-kit/folder-path'
import { JAAS_PROPERTY, readSystemProperties } from '@ottla/app-kit/jvm-variables'
import { createProcessLogger } from '@ottla/app-kit/log-level'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { readTextFile } from '@ottla/app-kit/text-file'
import { ConfigProviderError, DiskError, MetricRegistry, replaceContent } from '@ottla/platform'
import { FolderInUseError, FolderLock, FolderUnusableError } from '@ottla/platform/folder-lock'
import { nodeConfigProviders, nodePlatform } from '@ottla/platform/node'
import {
  type Finding,
  findAccess,
  findLogDirs,
  MigrationError,
  type MigrationPlan,
  type MigrationRequest,
  planMigration,
  planUndo,
  ZooKeeperClient,
} from '@ottla/zookeeper-migration'
import { InputError, UsageError } from '../errors/user-errors.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { isSameNode, isShellScript, requireReplaceable } from './output-file.ts'

export interface FromZooKeeperOptions {
  readonly write?: string
  readonly dryRun?: boolean
  readonly undo?: boolean
  readonly controllers?: string
  readonly acceptLosses?: boolean
  readonly jaasFile?: string
  readonly digestFile?: string
  readonly output: OutputFormat
}

export async function fromZooKeeper(paths: readonly string[], options: FromZooKeeperOptions): Promise<void> {
  if (options.write === undefined && !options.dryRun && !options.undo) {
    throw new UsageError('name the new settings file with --write, or use --dry-run')
  }
  if (options.undo && options.controllers !== undefined) throw new UsageError('--undo does not take --controllers')
  const locks: FolderLock[] = []
  try {
    await run(paths, options, locks)
  } catch (error) {
    const isKnown = [MigrationError, ConfigProviderError, DiskError, FolderInUseError, FolderUnusableError].some(
      (type) => error instanceof type,
    )
    const isNamed = error instanceof Error && ['SecurityConfigError', 'StoredMetadataError'].includes(error.name)
    throw isKnown || isNamed ? new InputError((error as Error).message, { cause: error }) : error
  } finally {
    for (const lock of locks) lock.release()
  }
}

async function run(paths: readonly string[], options: FromZooKeeperOptions, locks: FolderLock[]): Promise<void> {
  const platform = nodePlatform({ logger: createProcessLogger(), metrics: new MetricRegistry() })
  const resolve = (settings: ReadonlyMap<string, string>) =>
    nodeConfigProviders(settings).resolve([...settings], 'operator').texts
  const files = paths.map((path) => {
    const written = readSettingsFile(path).entries
    return { path, written, resolved: resolve(written) }
  })
  const parseOptions = { hostName: hostname(), pathOf: folderPath, providersOf: nodeConfigProviders }
  const directories = new Set(files.flatMap((file) => findLogDirs(file, parseOptions)))
  if (!options.dryRun) for (const directory of directories) if (existsSync(directory)) locks.push(lock(directory))

  const properties = readSystemProperties(process.env)
  const jaasPath = options.jaasFile ?? files[0]!.resolved.get(JAAS_PROPERTY) ?? properties.get(JAAS_PROPERTY)
  const jaas = jaasPath === undefined ? undefined : { path: resolvePath(jaasPath), text: readTextFile(jaasPath).text }
  const digest = options.digestFile === undefined ? undefined : readTextFile(options.digestFile).text.trim()
  const access = await findAccess(
    new Map([...properties, ...files[0]!.resolved]),
    { jaas: jaas?.text, digest },
    platform,
  )
  const znodes = await ZooKeeperClient.connect(access, platform)
  const request = { platform, znodes, files, parseOptions, resolve }
  try {
    if (options.undo) await undo(request, access.chroot, options)
    else await migrate(request, await planMigration({ ...request, jaas, controllers: options.controllers }), options)
  } finally {
    await znodes.close()
  }
}

/** Locks a log directory, which also keeps out Kafka. New files are private, so they must belong to the broker's user. */
function lock(directory: string): FolderLock {
  const owner = statSync(directory).uid
  if (process.getuid?.() === 0 && owner !== 0) {
    throw new MigrationError(
      `${directory} belongs to user ${owner}, who could not read files that root writes; run the command as that user`,
    )
  }
  return FolderLock.take(directory)
}

async function migrate(request: MigrationRequest, plan: MigrationPlan, options: FromZooKeeperOptions): Promise<void> {
  const { clusterId, fingerprint, controllers, findings } = plan
  const { write } = options
  const targetOf = (nodeId: number) =>
    write !== undefined && plan.nodes.length > 1 ? join(write, `server-${nodeId}.properties`) : write
  const nodes = plan.nodes.map(({ nodeId, logDirs }) => ({ nodeId, logDirs, settingsFile: targetOf(nodeId) }))
  const inputs = request.files.map(({ path }) => path)
  for (const { nodeId, settingsText } of plan.nodes) {
    if (write !== undefined) requireReplaceable(targetOf(nodeId)!, inputs, isSameNode(settingsText))
  }
  const countOf = (kind: string) => plan.records.filter((record) => record.kind === kind).length
  const counts = {
    topics: countOf('topic'),
    partitions: countOf('partition'),
    settings: countOf('config'),
    acls: countOf('accessControlEntry'),
    credentials: countOf('userScramCredential'),
    quotas: countOf('clientQuota'),
    tokens: countOf('delegationToken'),
  }
  const summary = [
    `cluster      ${clusterId}`,
    `metadata     ${Object.entries(counts)
      .map(([name, count]) => `${name}: ${count}`)
      .join(', ')}`,
    `fingerprint  ${fingerprint}`,
    `controllers  ${controllers}`,
    ...nodes.map(({ nodeId, logDirs }) => `${`broker ${nodeId}`.padEnd(12)} ${logDirs.join(', ')}`),
  ]
  if (!report({ clusterId, fingerprint, controllers, counts, nodes }, summary, findings, options)) return
  // The settings files come first, because a wrong path should fail before any log directory has changed.
  for (const { nodeId, settingsText } of plan.nodes) await writePrivately(request, targetOf(nodeId)!, settingsText)
  await plan.apply()
  const starts = nodes.map(({ settingsFile }) => `  ottla broker start ${settingsFile}\n`)
  process.stderr.write(
    `Migrated. When all brokers of the cluster are migrated with this fingerprint, start them:\n${starts.join('')}`,
  )
}

async function undo(request: MigrationRequest, chroot: string, options: FromZooKeeperOptions): Promise<void> {
  const { findings, commands, apply } = await planUndo(request, chroot)
  const { write } = options
  const inputs = request.files.map(({ path }) => path)
  if (write !== undefined) requireReplaceable(write, inputs, isShellScript)
  // The file is written even without commands. Otherwise the operator's next step could run those of an earlier attempt,
  // which would put old ISRs back into ZooKeeper.
  const isWritten = write !== undefined && !options.dryRun
  if (isWritten) await writePrivately(request, write, commands.map((command) => `${command}\n`).join(''))
  const steps = isWritten
    ? `run zookeeper-shell HOST:PORT < ${write} (without the chroot)`
    : 'get the commands for zookeeper-shell with --write FILE, run them'
  const outdated: Finding = {
    kind: 'obstacle',
    subject: 'ZooKeeper',
    detail: `it lacks the changes since the migration; ${steps}, and repeat --undo`,
  }
  if (!report({ commands }, [], commands.length > 0 ? [...findings, outdated] : findings, options)) return
  await apply()
  process.stderr.write(
    'Restored. When all brokers of the cluster are restored, start Kafka with its old settings files.\n',
  )
}

/** Prints the plan and its findings, and returns whether to carry it out. */
function report(
  data: object,
  summary: readonly string[],
  findings: readonly Finding[],
  options: FromZooKeeperOptions,
): boolean {
  const [notes, losses, obstacles] = (['note', 'loss', 'obstacle'] as const).map((wanted) =>
    findings.filter(({ kind }) => kind === wanted),
  )
  const lines = [...notes!, ...losses!, ...obstacles!].map(
    ({ kind, subject, detail }) => `${kind.padEnd(12)} ${subject}: ${detail}`,
  )
  if (options.output === 'table')
    process.stdout.write([...summary, ...lines].map((line) => `${printable(line)}\n`).join(''))
  else printData({ ...data, findings }, options.output)
  if (obstacles!.length > 0 || (losses!.length > 0 && !options.acceptLosses)) {
    const advice =
      obstacles!.length > 0 ? 'remove the obstacles' : 'use --accept-losses to continue despite the listed losses'
    process.stderr.write(`ottla: no log directory was changed; ${advice}\n`)
    process.exitCode = exitCode.failed
    return false
  }
  if (options.dryRun) process.stderr.write('There are no obstacles. Nothing was changed, because this is a dry run.\n')
  return !options.dryRun
}

async function writePrivately({ platform: { disk } }: MigrationRequest, path: string, text: string): Promise<void> {
  await disk.makeDirectory(dirname(path))
  await replaceContent(disk, path, Buffer.from(text))
  await disk.syncDirectory(dirname(path))
}
