import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { statFile } from './import-graph.ts'
import { hash, type Input, Inputs } from './inputs.ts'
import { canTrace } from './trace.ts'

/** A test file or a command of the release tier. */
export interface Step {
  readonly name: string
  /** The options that change what the step checks, such as the tags of its tests. */
  readonly variant: string
}

export interface Pass {
  readonly inputs: readonly Input[]
  /** The number of tests, or 1 for a command. */
  readonly count: number
  /** How many of these tests have the tag `long`. */
  readonly longCount?: number | undefined
  /** The seeds that the step drew, as it printed them. */
  readonly seeds?: readonly string[]
}

/** The files that decide how every test is installed, built and run. Any file in the root may be a setting, except a note. */
const COMMON_FILES =
  /^([^/]*(?<!\.(md|txt|log|diff|patch))|tools\/workspace\/((test|workspace|stale-output)\.mjs|trace-inputs\.cjs|src\/(compare-bytes|allow-thread-listeners)\.ts|src\/tiers\/(?!release-suites|.*\.test\.ts).*)|tools\/rig\/(bin\/.*|src\/node-flags\.ts)|(apps|packages)\/[^/]+\/(build|bundle)\.mjs)$/
/** The variables that change what tests do. */
const VARIABLES =
  /^(OTTLA_(?!(TEST_(BUILT|OUTSIDE|ALL|STORE)|(MYSQL|POSTGRES)_VERSION)$)|KAFKA_|NODE_|JAVA_|KRB5|UV_|UPDATE_|LC_)|_SEEDS$|^(CI|TZ|LANG)$/
/** Each of these selects a server. Its value matters only to the steps that start one of these programs, or a shell. */
const SERVERS = {
  OTTLA_POSTGRES_BIN: /\/(postgres|initdb|pg_\w+|psql|(ba|da)?sh)$/,
  OTTLA_MYSQLD: /\/(mysql\w*|(ba|da)?sh)$/,
}
/** These name code outside the workspace, which can change unnoticed. */
const OTHER_BUILDS = ['OTTLA_PROGRAM', 'OTTLA_TARBALLS', 'OTTLA_KAFKA_HOME', 'OTTLA_LIBRDKAFKA', 'OTTLA_PLATFORMATIC']

/** A few passes of a step are kept, so that going back to a branch finds its results. */
const PASSES_KEPT = 4
const UNUSED_MS_MAX = 14 * 24 * 3_600_000
/** Looking for edits takes some time, so the passes of this period share one look. */
const WRITE_DELAY_MS = 3000

/**
 * The steps that have passed, with their inputs. The store has a directory for each step and environment, and in it a file for
 * each pass, named by the key of its inputs. Several runs can use it at once.
 */
export class ResultStore {
  readonly inputs: Inputs
  /** The reason why this run neither reuses nor stores results, if it has one. */
  readonly obstacle: string | undefined
  /** One line for each pass that was not stored. */
  readonly unstored: string[] = []
  readonly #folder: string
  readonly #environment: string
  readonly #commonInputs: readonly Input[]
  readonly #waiting = new Map<string, Pass & Step>()
  #timer: NodeJS.Timeout | undefined

  /** Create it after the build. `startedMs` is a time before the build. */
  constructor(root: string, folder: string, startedMs: number) {
    const { env, version, platform, arch } = process
    this.#folder = folder
    this.inputs = new Inputs(root, startedMs)
    const otherBuild = OTHER_BUILDS.find((name) => env[name])
    if (otherBuild !== undefined) this.obstacle = `${otherBuild} is set`
    else if (this.inputs.files.size === 0) this.obstacle = 'this is not a git clone'
    else if (!canTrace()) this.obstacle = `Node.js ${version} on ${platform} cannot be traced`
    const variables = Object.entries(env)
      .filter(([name]) => VARIABLES.test(name))
      .map(([name, value]) => [name, name in SERVERS ? Boolean(value) : value])
    this.#environment = JSON.stringify([version, platform, arch, process.getuid?.(), variables.sort()])
    this.#commonInputs = [...this.inputs.files].filter((file) => COMMON_FILES.test(file)).map((file) => `file ${file}`)
    for (const name of ['passes', 'durations', 'failed-seeds']) {
      mkdirSync(join(folder, name), { recursive: true })
      for (const { path, usedMs } of listByAge(join(folder, name))) {
        if (usedMs < Date.now() - UNUSED_MS_MAX) rmSync(path, { recursive: true, force: true })
      }
    }
  }

  /** Returns a pass of the step whose inputs were the same as they are now. */
  find(step: Step): Pass | undefined {
    if (this.obstacle !== undefined) return undefined
    for (const { name, path } of listByAge(this.#locate(step))) {
      const pass = readPass(path)
      if (pass === undefined || name !== this.#keyOf(pass)) continue
      for (const used of [path, this.#locate(step)]) if (existsSync(used)) utimesSync(used, new Date(), new Date())
      return pass
    }
    return undefined
  }

  /** Stores a pass within a few seconds, unless its inputs are unknown or were edited during the run. */
  add(step: Step, pass: Pass): void {
    if (this.obstacle !== undefined) return
    const unknown = pass.inputs.find((input) => input.startsWith('unknown '))
    if (unknown !== undefined) return void this.unstored.push(`${step.name}: ${unknown.slice('unknown '.length)}`)
    const programs = pass.inputs.filter((input) => input.startsWith('program '))
    const servers = Object.entries(SERVERS).flatMap(([name, pattern]) =>
      programs.some((one) => pattern.test(one)) ? `variable ${name}` : [],
    )
    this.#waiting.set(this.#locate(step), {
      ...step,
      ...pass,
      inputs: [...new Set([...pass.inputs, ...servers])].sort(),
    })
    this.#timer ??= setTimeout(() => this.flush(), WRITE_DELAY_MS).unref()
  }

  /** Removes all passes of a step. After a failure, an earlier pass with the same inputs was only luck. */
  forget(step: Step): void {
    this.#waiting.delete(this.#locate(step))
    rmSync(this.#locate(step), { recursive: true, force: true, maxRetries: 3 })
  }

  flush(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    const passes = [...this.#waiting].map(([folder, pass]) => ({ folder, pass, key: this.#keyOf(pass) }))
    this.#waiting.clear()
    if (passes.length > 0) this.inputs.detectEdits()
    for (const { folder, pass, key } of passes) {
      const edited = this.inputs.findEdited([...this.#commonInputs, ...pass.inputs])
      if (edited !== undefined) this.unstored.push(`${pass.name}: the ${edited} changed during the run`)
      else {
        mkdirSync(folder, { recursive: true })
        replaceFile(join(folder, key), gzipSync(JSON.stringify(pass), { level: 1 }))
        for (const { path } of listByAge(folder).slice(PASSES_KEPT)) rmSync(path, { force: true })
      }
    }
  }

  /** Returns how long the step took last time, whatever its inputs and its result were. */
  readSeconds(step: Step): number | undefined {
    const path = this.#locateIn('durations', step)
    return existsSync(path) ? Number(readFileSync(path, 'utf8')) : undefined
  }

  writeSeconds(step: Step, seconds: number): void {
    replaceFile(this.#locateIn('durations', step), seconds.toFixed(2))
  }

  /** Returns the seed with which the step has failed, and has not passed since. */
  readFailedSeed(step: Step): string | undefined {
    const path = this.#locateIn('failed-seeds', step)
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined
  }

  noteSeed(step: Step, seed: string, hasPassed: boolean): void {
    const path = this.#locateIn('failed-seeds', step)
    if (!hasPassed) replaceFile(path, seed)
    else if (this.readFailedSeed(step) === seed) rmSync(path, { force: true })
  }

  #keyOf(pass: Pass): string {
    return this.inputs.keyOf([...this.#commonInputs, ...pass.inputs])
  }

  #locate({ name, variant }: Step): string {
    return join(this.#folder, 'passes', hash(`${name}\0${variant}\0${this.#environment}`))
  }

  #locateIn(folder: string, { name, variant }: Step): string {
    return join(this.#folder, folder, hash(`${name}\0${variant}`))
  }
}

/** Lists a directory, newest first. */
function listByAge(folder: string): { name: string; path: string; usedMs: number }[] {
  return (existsSync(folder) ? readdirSync(folder) : [])
    .map((name) => ({ name, path: join(folder, name), usedMs: statFile(join(folder, name))?.mtimeMs ?? 0 }))
    .sort((one, other) => other.usedMs - one.usedMs)
}

function readPass(path: string): Pass | undefined {
  try {
    return JSON.parse(gunzipSync(readFileSync(path)).toString())
  } catch {
    // The file is damaged, or another run has just removed it. The step runs again.
    return undefined
  }
}

function replaceFile(path: string, content: string | Uint8Array): void {
  writeFileSync(`${path}.${process.pid}`, content)
  renameSync(`${path}.${process.pid}`, path)
}
