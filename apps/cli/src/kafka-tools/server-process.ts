import { spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { runScript } from '@ottla/app-kit/cached-script'
import type { BrokerConfig } from '@ottla/broker'
import { FolderLock } from '@ottla/platform/folder-lock'
import { privateTemporaryFolder } from '@ottla/platform/node'
import type { StartOptions } from '../broker-main.ts'
import { InputError } from '../errors/report.ts'
import { print } from '../output/print-text.ts'
import { flagTool, warn } from './runner/flag-tool.ts'
import { KAFKA_VERSION, type ToolMain } from './runner/tool-main.ts'

/** The details that `kafka-server-start` saves for `kafka-server-stop`, in a file named after the process id. */
type Started = Pick<BrokerConfig, 'nodeId' | 'processRoles' | 'metadataLogDir'>

const startedFolder = () => privateTemporaryFolder('ottla-servers')

export const serverStart: ToolMain = async (args) => {
  if (args.includes('--version')) return print(KAFKA_VERSION)
  const isDaemon = args[0] === '-daemon'
  const rest = args.slice(isDaemon ? 1 : 0)
  if (rest[0] === undefined || rest[0].startsWith('-') || rest.includes('--help')) {
    warn('USAGE: kafka-server-start [-daemon] server.properties [--override name=value]...')
    process.exitCode = 1
  } else if (isDaemon) await startDaemon(rest)
  else {
    // The path is relative to the directory of this module's bundled chunk, which is one level below `dist`.
    const bundle = new URL('../broker/script.js', import.meta.url)
    await runScript(bundle, rest, { unformatted: 'refuse', usageCode: 1, onLocked: noteStart } satisfies StartOptions)
  }
}

/** Starts the server as a detached process. Its output goes to `$LOG_DIR/kafkaServer.out`, by default in `./logs`. */
async function startDaemon(args: readonly string[]): Promise<void> {
  const folder = process.env.LOG_DIR ?? 'logs'
  mkdirSync(folder, { recursive: true })
  const output = openSync(join(folder, 'kafkaServer.out'), 'a')
  const command = [realpathSync(process.argv[1]!), 'kafka-server-start', ...args]
  const child = spawn(process.execPath, command, { detached: true, stdio: ['ignore', output, output] })
  await once(child, 'spawn')
  child.unref()
  closeSync(output)
}

function noteStart({ nodeId, processRoles, metadataLogDir }: Started): void {
  try {
    const file = join(startedFolder(), String(process.pid))
    writeFileSync(`${file}.new`, JSON.stringify({ nodeId, processRoles, metadataLogDir }))
    renameSync(`${file}.new`, file)
    process.once('exit', () => rmSync(file, { force: true }))
  } catch (error) {
    warn(`kafka-server-stop will not find this server: ${(error as Error).message}`)
  }
}

export const serverStop = flagTool({
  about: "Signal the servers that this user started with Ottla's kafka-server-start to stop, without waiting for them.",
  flags: { 'node-id <id>': 'only this node', 'process-role <roles>': 'only nodes with this process.roles value' },
  needsFlags: false,
  async run(flags) {
    const [nodeId, roles] = [flags.integer('node-id'), flags.text('process-role')]
    const folder = startedFolder()
    const running = readdirSync(folder)
      .filter((name) => /^\d+$/.test(name))
      .filter((pid) => {
        const started = JSON.parse(readFileSync(join(folder, pid), 'utf8')) as Started
        const isWanted =
          nodeId === undefined
            ? (roles ?? started.processRoles.join()) === started.processRoles.join()
            : nodeId === started.nodeId
        // Check that this pid holds the lock on the metadata log directory, because the server may have exited and
        // another process may have reused its pid.
        return isWanted && FolderLock.holder(started.metadataLogDir) === Number(pid)
      })
    if (running.length === 0) throw new InputError('No kafka server to stop')
    for (const pid of running) process.kill(Number(pid), 'SIGTERM')
  },
})
