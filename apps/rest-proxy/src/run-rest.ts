import { limitHeapGrowth } from '@ottla/app-kit/heap-growth'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { InputError } from '@ottla/app-kit/user-errors'
import { serveUntilStopped } from '@ottla/app-kit/wait-for-kafka'
import { NetworkError } from '@ottla/platform'
import { openRest } from './open-rest.ts'
import { type RestOptions, restSettingsOf } from './rest-settings.ts'

/** Runs the proxy until it receives a signal, then completes the requests in flight. */
export async function runRest(options: RestOptions, file: string | undefined): Promise<void> {
  const read = (path: string | undefined) => (path === undefined ? new Map() : readSettingsFile(path).entries)
  const settings = restSettingsOf(options, read(file), read(options.commandConfig))
  limitHeapGrowth()
  const start = () =>
    openRest(settings, options).catch((cause: unknown) => {
      if (!(cause instanceof NetworkError)) throw cause
      throw new InputError(`${cause.message}; use --listen for another address`, { cause })
    })
  await serveUntilStopped(
    options.defaults,
    start,
    ({ url }) => `REST proxy on ${url} for ${settings.server.client['bootstrap.servers']}`,
  )
}
