import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { BrokerPlace, BrokerProgram } from './broker-program.ts'
import { ToolError } from './tool-error.ts'
import { workspaceFolder } from './workspace.ts'

/**
 * Describes this workspace's Ottla, which is rebuilt if its sources have changed. Set OTTLA_PROGRAM to run another
 * build instead.
 */
export function ottla(): BrokerProgram {
  return ottlaAt('ottla', process.env.OTTLA_PROGRAM)
}

/** Describes an existing Ottla build, given the path of its `bin/ottla.js`. */
export function ottlaBuild(path: string): BrokerProgram {
  return ottlaAt(`ottla of ${path}`, path)
}

/** The file that `ottla()` runs. */
export function ottlaFile(): string {
  return process.env.OTTLA_PROGRAM ?? builtProgram()
}

function builtProgram(): string {
  return join(workspaceFolder(), 'apps/cli/bin/ottla.js')
}

function ottlaAt(name: string, given: string | undefined): BrokerProgram {
  const program = given ?? builtProgram()
  return {
    name,
    settings: {},
    portCount: 1,
    async prepare() {
      if (given === undefined) await upToDate()
      else if (!existsSync(given))
        throw new ToolError(`no program at ${given}: give the path of a build's bin/ottla.js`)
    },
    command: (place) => ({
      file: process.execPath,
      args: [program, 'broker', 'start', ...networkThreadFlags(), ...overridesOf(place)],
    }),
  }
}

/** Returns the flags that apply `OTTLA_NETWORK_THREADS`, with which any suite can run with network threads. */
export function networkThreadFlags(): string[] {
  const mode = process.env.OTTLA_NETWORK_THREADS
  return mode ? ['--override', `network.threads.mode=${mode}`] : []
}

let build: Promise<void> | undefined

/** Builds Ottla at most once per run, so that a restarted broker runs the same code. */
function upToDate(): Promise<void> {
  build ??= loadBuildScript().then(({ bundleProgram }) => bundleProgram())
  return build
}

interface BuildScript {
  bundleProgram(): Promise<void>
  compile(projects: readonly string[], flags: readonly string[]): Promise<number>
  pnpmCommand(checkout?: string): [string, ...string[]]
}

export function loadBuildScript(): Promise<BuildScript> {
  return import(pathToFileURL(join(workspaceFolder(), 'tools/workspace/workspace.mjs')).href)
}

function overridesOf({ folder, ports, settings }: BrokerPlace): string[] {
  const all = {
    listeners: `PLAINTEXT://127.0.0.1:${ports[0]}`,
    'log.dirs': join(folder, 'data'),
    ...settings,
  }
  return Object.entries(all).flatMap(([name, value]) => ['--override', `${name}=${value}`])
}
