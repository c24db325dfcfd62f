/**
 * What `npm start`, `npm test` and `.ci/run` share: bringing pnpm by way of npm, installing from the
 * lock file, and deciding from a stamp whether anything has to be done at all.
 *
 * Plain JavaScript with Node's own modules, because it runs before anything is installed.
 */
import { spawn, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { constants } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))))
const stateFolder = join(root, 'node_modules', '.cache', 'ottla')
const program = join(root, 'apps', 'cli', 'dist', 'ottla.js')

const FORWARDED = ['SIGINT', 'SIGTERM', 'SIGHUP']
/** What a shell adds to the number of a signal. */
const SIGNALLED = 128

/** Ends the process with one line for a human where Node is too old to run anything else here. */
export function requireNode() {
  const [major, minor] = process.versions.node.split('.').map(Number)
  if (major > 20 || (major === 20 && minor >= 19)) return
  console.error(`Ottla needs Node.js 20.19 or later; this is ${process.versions.node} (${process.execPath}).`)
  process.exit(1)
}

/** The command that runs the pinned pnpm: the one on the PATH when it is that very version, else through npm. */
export function pnpmCommand() {
  const version = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).packageManager.split('@')[1]
  const onPath = spawnSync('pnpm', ['--version'], { cwd: root, encoding: 'utf8' })
  if (onPath.status === 0 && onPath.stdout.trim() === version) return ['pnpm']
  return ['npm', 'exec', '--yes', '--loglevel=error', `--package=pnpm@${version}`, '--', 'pnpm']
}

/**
 * Runs a command in the root; resolves with its exit code, as a shell has it for one that a signal ended. Signals to this
 * process reach the command, and this process waits for its end.
 */
export function run(command, args, options = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { cwd: root, stdio: 'inherit', ...options })
    let told
    const forward = (signal) => {
      told = signal
      child.kill(signal)
    }
    for (const signal of FORWARDED) process.on(signal, forward)
    const stopForwarding = () => {
      for (const signal of FORWARDED) process.off(signal, forward)
    }
    child.on('error', (error) => {
      stopForwarding()
      reject(error)
    })
    child.on('close', (code, signal) => {
      stopForwarding()
      // One that had finished all the same is not to be followed by the next.
      const by = told ?? signal
      resolve(by === null ? code : SIGNALLED + constants.signals[by])
    })
  })
}

/** Like `run`, but prints the command's output only if it fails. Ends this process if a signal ended the command. */
export async function runQuietly(command, args, options = {}) {
  mkdirSync(stateFolder, { recursive: true })
  const file = join(stateFolder, `output-${process.pid}.log`)
  const descriptor = openSync(file, 'w')
  try {
    const code = await run(command, args, { stdio: ['ignore', descriptor, descriptor], ...options })
    if (code !== 0) process.stdout.write(readFileSync(file))
    if (isInterrupted(code)) process.exit(code)
    return code
  } finally {
    closeSync(descriptor)
    rmSync(file, { force: true })
  }
}

function isInterrupted(code) {
  return FORWARDED.some((signal) => code === SIGNALLED + constants.signals[signal])
}

/** Installs from the lock file, unless the last install was from these very files and npm has not taken the tools away. */
export async function install() {
  const files = ['pnpm-lock.yaml', 'pnpm-workspace.yaml', 'package.json', ...memberFiles('package.json')]
  const stamp = hashOf(files.map((file) => [file, readFileSync(join(root, file))]))
  if (existsSync(join(root, 'node_modules', '.bin', 'tsc')) && readStamp('install') === stamp) return
  console.error('Installing packages from the lock file ...')
  const [command, ...args] = pnpmCommand()
  const code = await run(
    command,
    [...args, 'install', '--frozen-lockfile', '--prefer-offline', '--reporter=append-only'],
    {
      stdio: ['ignore', 'ignore', 'inherit'],
    },
  )
  if (code !== 0) giveUp(code, 'the packages could not be installed; what pnpm said stands above')
  writeStamp('install', stamp)
}

/** Bundles the `ottla` program, unless the last bundles were from these very sources. */
export async function bundleProgram(stamp = sourceStamp()) {
  if (existsSync(program) && readStamp('bundle') === stamp) return
  console.error('Building ottla ...')
  const code = await run(process.execPath, [join('apps', 'cli', 'build.mjs')])
  if (code !== 0) giveUp(code, 'ottla could not be built; what is wrong stands above')
  writeStamp('bundle', stamp)
}

/** Builds the `ottla` program and the client, unless the last build was from these very sources. */
export async function buildProgram() {
  const stamp = sourceStamp()
  if (existsSync(program) && readStamp('program') === stamp) return
  await bundleProgram(stamp)
  // Programs of the user's own, the examples among them, import the client's compiled modules.
  const types = await run(join(root, 'node_modules', '.bin', 'tsc'), ['-b', join('packages', 'client')])
  if (types !== 0) giveUp(types, 'packages/client could not be built; what is wrong stands above')
  writeStamp('program', stamp)
}

/** What failed has said why; a stack of ours would push that out of sight. The sender of a signal knows why. */
function giveUp(code, message) {
  if (!isInterrupted(code)) console.error(message)
  process.exit(code)
}

/** True when neither an install nor a build is needed: a few hundred `stat` calls and nothing else. */
export function isUpToDate() {
  return existsSync(program) && readStamp('program') === sourceStamp()
}

/** Name, size and time of each file that goes into the program, and of the lock file. */
function sourceStamp() {
  const bundlers = [join('apps', 'cli', 'build.mjs'), join('packages', 'app-kit', 'bundle.mjs')]
  const files = ['pnpm-lock.yaml', ...bundlers, ...memberFiles('package.json')]
  for (const group of ['packages', 'apps']) {
    for (const member of folders(join(root, group))) walk(join(group, member, 'src'), files)
  }
  return hashOf(
    files.map((file) => {
      const status = statSync(join(root, file))
      return [file, `${status.size}:${status.mtimeMs}`]
    }),
  )
}

/** The file of this name in each member that has one. */
export function memberFiles(name) {
  const found = []
  for (const group of ['packages', join('packages', 'aliases'), 'apps', 'tools', 'examples']) {
    for (const member of folders(join(root, group))) {
      if (existsSync(join(root, group, member, name))) found.push(join(group, member, name))
    }
  }
  return found
}

function folders(path) {
  if (!existsSync(path)) return []
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => entry.name)
    .sort()
}

function walk(folder, into) {
  if (!existsSync(join(root, folder))) return
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) walk(path, into)
    else into.push(path)
  }
}

export function hashOf(entries) {
  const hash = createHash('sha256')
  for (const [name, content] of entries) hash.update(name).update('\0').update(content).update('\0')
  return hash.digest('hex')
}

function readStamp(name) {
  const file = join(stateFolder, `${name}.stamp`)
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined
}

function writeStamp(name, stamp) {
  mkdirSync(stateFolder, { recursive: true })
  writeFileSync(join(stateFolder, `${name}.stamp`), stamp)
}
