/** Entry point of the worker thread for `--with rest`. */
import { workerData } from 'node:worker_threads'
import { RegistryClient } from '@ottla/serdes'
import { openRest } from 'ottla-rest-proxy/open-rest'
import { restSettingsOf } from 'ottla-rest-proxy/rest-settings'
import type { Companion } from './companions/companion.ts'
import type { RestThreadData } from './companions/rest-companion.ts'
import { serveInThread } from './companions/serve-in-thread.ts'

async function start({ listener, access, registry, readToken }: RestThreadData): Promise<Companion> {
  const settings = restSettingsOf(
    registry === undefined ? {} : { registry },
    new Map(),
    new Map(Object.entries(access.settings)),
  )
  const server = { ...settings.server, listener, saslMechanisms: access.saslMechanisms }
  if (registry === undefined || readToken === undefined) return openRest({ ...settings, server })
  return openRest({
    ...settings,
    registry: new Map([
      ['schema.registry.url', registry],
      ['bearer.auth.token', readToken],
    ]),
    server: {
      ...server,
      openRegistryAs: (authorization) => new RegistryClient({ urls: registry, headers: { authorization } }),
    },
  })
}

serveInThread(start(workerData))
