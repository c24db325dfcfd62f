/**
 * Shared code of `npm start`, `npm test` and `.ci/run`: gets pnpm through npm, installs from the lock file, and uses
 * stamp files to skip work that is up to date.
 *
 * This is plain JavaScript that uses only Node's built-in modules, because it runs before anything is installed.
 */
import { spawn, spawnSync } from 'node:child_process'
import { createHash, randomUUID } from 'node:crypto'
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { constants } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { discardStaleOutput } from './stale-output.mjs'

export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))))
export const stateFolder = join(root, 'node_modules', '.cache', 'ottla')
const dist = join(root, 'apps', 'cli', 'dist')
const WHOLE_PROGRAM = { name: 'bundle', output: join(dist, 'ottla.js'), flags: [] }
const BROKER_ONLY = { name: 'bundle-broker', output: join(dist, 'broker', 'script.js'), flags: ['--broker-only'] }

const FORWARDED = ['SIGINT', 'SIGTERM', 'SIGHUP']
/** Shells report death by a signal as this value plus the signal number. */
const SIGNALLED = 128

/** Exits with a one-line message if the Node version is too old. */
export function requireNode() {
  if (Number.parseInt(process.versions.node, 10) >= 26) return
  console.error(`Ottla needs Node.js 26 or later; this is ${process.versions.node} (${process.execPath}).`)
  process.exit(1)
}

/** Returns the command for the pnpm version that a checkout pins: from the PATH if that matches, otherwise through npm. */
export function pnpmCommand(checkout = root) {
  const version = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).packageManager.split('@')[1]
  if (findPnpmVersion() === version) return ['pnpm']
  return ['npm', 'exec', '--yes', '--prefer-offline', '--loglevel=error', `--package=pnpm@${version}`, '--', 'pnpm']
}

/** Returns the version of the pnpm on the PATH. Asking pnpm takes a second, so its manifest is read if it has one. */
function findPnpmVersion() {
  const link = (process.env.PATH ?? '')
    .split(delimiter)
    .map((folder) => join(folder, 'pnpm'))
    .find(existsSync)
  if (link === undefined) return undefined
  const manifest = join(realpathSync(link), '..', '..', 'package.json')
  const { name, version } = existsSync(manifest) ? JSON.parse(readFileSync(manifest, 'utf8')) : {}
  return name === 'pnpm' ? version : spawnSync('pnpm', ['--version'], { cwd: root, encoding: 'utf8' }).stdout?.trim()
}

/**
 * Runs a command in the workspace root and returns its exit code, or 128 plus the signal number. Signals to this
 * process are forwarded to the command.
 */
export function run(command, args, options = {}) {
  return new Promise((resolve, reject) => {
    const child = start(command, args, { cwd: root, stdio: 'inherit', ...options })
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
      // Report a forwarded signal even if the command succeeded, so that the next step does not run.
      const by = told ?? signal
      resolve(by === null ? code : SIGNALLED + constants.signals[by])
    })
  })
}

/** On Windows, npm, pnpm and the development tools are batch files, which only a shell can start. */
export function start(command, args, options) {
  if (process.platform !== 'win32' || command === process.execPath) return spawn(command, args, options)
  const quote = (word) => (/^[\w@./:\\=-]+$/.test(word) ? word : `"${word}"`)
  return spawn([command, ...args].map(quote).join(' '), { ...options, shell: true })
}

/** Like `run`, but prints the command's output only if it fails. Ends this process if a signal ended the command. */
export async function runQuietly(command, args, options = {}) {
  mkdirSync(stateFolder, { recursive: true })
  const file = join(stateFolder, `output-${randomUUID()}.log`)
  const descriptor = openSync(file, 'w')
  try {
    const code = await run(command, args, { stdio: ['ignore', descriptor, descriptor], ...options })
    if (code !== 0) process.stdout.write(`\n${readFileSync(file)}`)
    if (isInterrupted(code)) process.exit(code)
    return code
  } finally {
    closeSync(descriptor)
    rmSync(file, { force: true })
  }
}

export function isInterrupted(code) {
  return FORWARDED.some((signal) => code === SIGNALLED + constants.signals[signal])
}

/**
 * Installs from the lock file, unless the manifests are unchanged and the packages are still installed.
 *
 * With `isForProgram`, a clone without the development tools gets only the root's dependencies, which are all that the
 * `ottla` CLI is built from.
 */
export async function install({ isForProgram = false } = {}) {
  const files = ['pnpm-lock.yaml', 'pnpm-workspace.yaml', 'package.json', ...memberFiles('package.json')]
  const stamp = hashOf(files.map((file) => [file, readFileSync(join(root, file))]))
  const isPartial = isForProgram && !existsSync(bin('tsc'))
  const name = isPartial ? 'install-program' : 'install'
  if (existsSync(bin(isPartial ? 'esbuild' : 'tsc')) && readStamp(name) === stamp) return
  const flags = ['--frozen-lockfile', '--prefer-offline', '--reporter=append-only']
  const code = await showProgress(
    `Installing the packages of ${isPartial ? 'the ottla command' : 'the workspace'}`,
    () => {
      const [command, ...args] = pnpmCommand()
      return runQuietly(command, [...args, 'install', ...flags, ...(isPartial ? ['--filter={.}'] : [])])
    },
  )
  if (code !== 0) giveUp(code, 'the packages could not be installed; see the output of pnpm above')
  // pnpm hoists only the packages that are missing from this record. The next install would then replace a hoisted
  // package, such as @types/node, with an old version that some tool depends on.
  if (isPartial) rmSync(join(root, 'node_modules', '.pnpm', 'lock.yaml'), { force: true })
  writeStamp(name, stamp)
}

/**
 * Installs and builds whatever the CLI needs to run. The broker takes a quarter of the build time, so a fresh clone with
 * `needsOnlyBroker` leaves the rest to the first command that uses it. Once the rest exists, it is always kept current.
 */
export async function prepareProgram({ needsOnlyBroker = false } = {}) {
  const bundle = needsOnlyBroker && !existsSync(WHOLE_PROGRAM.output) ? BROKER_ONLY : WHOLE_PROGRAM
  if (isUpToDate(bundle, sourceStamp())) return
  await install({ isForProgram: true })
  await bundleProgram(bundle)
  // Exclude installation time from the startup time that the broker reports.
  performance.mark('ottla:launch')
}

/** Bundles the `ottla` CLI if its sources have changed. */
export async function bundleProgram(bundle = WHOLE_PROGRAM) {
  if (isBuiltByRunner()) return
  const stamp = sourceStamp()
  if (isUpToDate(bundle, stamp)) return
  const code = await showProgress('Building ottla', () =>
    runQuietly(process.execPath, [join('apps', 'cli', 'build.mjs'), ...bundle.flags]),
  )
  if (code !== 0) giveUp(code, 'ottla could not be built; see the errors above')
  writeStamp(bundle.name, stamp)
}

/** Compiles the packages in these directories and their dependencies. Prints the errors, and returns tsc's exit code. */
export function compile(projects, flags = []) {
  if (!isBuiltByRunner()) {
    const [checkedMs, nowMs] = [Number(readStamp('stale-output') ?? 0), Date.now()]
    for (const manifest of memberFiles('package.json')) discardStaleOutput(join(root, dirname(manifest)), checkedMs)
    writeStamp('stale-output', String(nowMs))
  }
  return runQuietly(bin('tsc'), ['-b', ...projects, ...flags])
}

/** All tests of a run must use the build that the runner has made. */
function isBuiltByRunner() {
  return process.env.OTTLA_TEST_BUILT?.split(delimiter).includes(root)
}

/** Prints the activity, and then a dot each second until it has finished. */
export async function showProgress(activity, work) {
  const startedMs = performance.now()
  process.stderr.write(`${activity} `)
  const timer = setInterval(() => process.stderr.write('.'), 1000)
  try {
    return await work()
  } finally {
    clearInterval(timer)
    process.stderr.write(` ${((performance.now() - startedMs) / 1000).toFixed(0)} s\n`)
  }
}

/** Returns the path of a development tool. */
export function bin(name) {
  return join(root, 'node_modules', '.bin', name)
}

/** Exits without a stack trace, which would hide the failed command's output. Prints nothing after a signal. */
function giveUp(code, message) {
  if (!isInterrupted(code)) console.error(message)
  process.exit(code)
}

function isUpToDate({ name, output }, stamp) {
  return existsSync(output) && readStamp(name) === stamp
}

/** Returns a stamp of the names, sizes and modification times of the CLI's inputs and the lock file. */
function sourceStamp() {
  const bundlers = ['apps/cli/build.mjs', 'packages/app-kit/bundle.mjs', 'packages/console-page/bundle.mjs']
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

/** Lists the file with this name in every workspace package that has it. */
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
    else if (!path.endsWith('.test.ts')) into.push(path)
  }
}

function hashOf(entries) {
  const hash = createHash('sha256')
  for (const [name, content] of entries) hash.update(name).update('\0').update(content).update('\0')
  return hash.digest('hex')
}

export function readStamp(name) {
  const file = join(stateFolder, `${name}.stamp`)
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined
}

export function writeStamp(name, stamp) {
  mkdirSync(stateFolder, { recursive: true })
  writeFileSync(join(stateFolder, `${name}.stamp`), stamp)
}
