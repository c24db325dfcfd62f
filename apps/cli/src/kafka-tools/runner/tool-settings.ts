import { constants } from 'node:os'
import { onStopSignal } from '@ottla/app-kit/signal-listener'
import { print } from '../../output/print-text.ts'
import type { Flags } from './flags.ts'
import { fileSettings } from './tool-client.ts'

/**
 * Prints a notice for each deprecated flag, on stdout as Kafka does. Returns a function that takes a flag's current
 * name and returns its deprecated name if the user gave that one, or else the current name.
 */
export function renamedFlags(flags: Flags, formerNames: Readonly<Record<string, string>>, lead: string) {
  for (const [name, former] of Object.entries(formerNames)) flags.atMostOne([name, former])
  for (const [name, former] of Object.entries(formerNames)) {
    if (flags.has(former))
      print(`${lead} --${former} is deprecated and will be removed in a future version. Use --${name} instead.`)
  }
  return (name: string) => (flags.has(formerNames[name] ?? '') ? formerNames[name]! : name)
}

/** Returns the settings from a file, overridden by those on the command line. */
export function mergedSettings(flags: Flags, fileFlag: string, pairFlag: string): Map<string, string> {
  return new Map([...fileSettings(flags.text(fileFlag)), ...flags.pairs(pairFlag)])
}

export function isTrue(settings: ReadonlyMap<string, string>, name: string): boolean {
  return settings.get(name)?.trim().toLowerCase() === 'true'
}

/**
 * Runs `work` until Ctrl-C or SIGTERM, then sets the exit code to 130 or 143, like a JVM. A second signal ends the
 * process, unless it immediately follows the first.
 */
export async function untilSignal(work: (stop: AbortSignal) => Promise<void>): Promise<void> {
  const stop = new AbortController()
  const release = onStopSignal({ onStop: (signal) => stop.abort(signal) })
  try {
    await work(stop.signal)
  } finally {
    release()
    if (stop.signal.aborted) process.exitCode = 128 + constants.signals[stop.signal.reason as NodeJS.Signals]
  }
}
