import { constants } from 'node:os'
import { onStopSignal } from '@ottla/app-kit/signal-listener'
import { print } from '../../output/print-text.ts'
import type { Flags } from './flags.ts'
import { fileSettings } from './tool-client.ts'

/** Gives the name under which a renamed flag was given. Kafka prints the notice on standard output, before the records. */
export function renamedFlags(flags: Flags, formerNames: Readonly<Record<string, string>>, lead: string) {
  for (const [name, former] of Object.entries(formerNames)) flags.atMostOne([name, former])
  for (const [name, former] of Object.entries(formerNames)) {
    if (flags.has(former))
      print(`${lead} --${former} is deprecated and will be removed in a future version. Use --${name} instead.`)
  }
  return (name: string) => (flags.has(formerNames[name] ?? '') ? formerNames[name]! : name)
}

/** The entries of a file, overridden by those of the command line. */
export function mergedSettings(flags: Flags, fileFlag: string, pairFlag: string): Map<string, string> {
  return new Map([...fileSettings(flags.text(fileFlag)), ...flags.pairs(pairFlag)])
}

export function isTrue(settings: ReadonlyMap<string, string>, name: string): boolean {
  return settings.get(name)?.trim().toLowerCase() === 'true'
}

/** Runs `work` until Ctrl-C or SIGTERM. The exit code is then 130 or 143, as that of a JVM. A later second signal ends the process. */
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
