import { once } from 'node:events'
import { limitHeapGrowth } from '@ottla/app-kit/heap-growth'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import { InputError } from '@ottla/app-kit/user-errors'
import { NetworkError } from '@ottla/platform'
import { openRest } from './open-rest.ts'
import { type RestOptions, restSettingsOf } from './rest-settings.ts'

/** Runs the proxy until it receives a signal, then completes the requests in flight. */
export async function runRest(options: RestOptions, file: string | undefined): Promise<void> {
  const read = (path: string | undefined) => (path === undefined ? new Map() : readSettingsFile(path).entries)
  const settings = restSettingsOf(options, read(file), read(options.commandConfig))
  limitHeapGrowth()
  await untilStopped(async (stop) => {
    const proxy = await openRest(settings, options).catch((cause: unknown) => {
      if (!(cause instanceof NetworkError)) throw cause
      throw new InputError(`${cause.message}; use --listen for another address`, { cause })
    })
    process.stdout.write(`REST proxy on ${proxy.url} for ${settings.server.client['bootstrap.servers']}\n`)
    if (!stop.aborted) await once(stop, 'abort')
    await proxy.stop()
  })
}
