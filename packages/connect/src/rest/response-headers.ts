import { ConfigError } from '@ottla/connect-data'
import type { FastifyInstance, FastifyReply } from '@ottla/http-server'
import type { RestConfig } from '../settings/rest-settings.ts'

/** Adds the CORS headers and those of `response.http.headers.config`. Throws a ConfigError for a rule that is not valid. */
export function responseHeaders(config: RestConfig, now: () => number): (server: FastifyInstance) => void {
  // Rules are separated by commas, so a rule that contains a comma is enclosed in double quotes.
  const texts = config['response.http.headers.config'].match(/"[^"]*"|[^,\s][^,]*/g) ?? []
  const rules = texts.map((text) => parseRule(text.replace(/^"(.*)"$/, '$1').trim()))
  return (server) => {
    server.addHook('onRequest', async (_request, reply) => {
      for (const { name, value, isDate, isAdded } of rules) {
        const text = isDate ? new Date(now() + Number(value)).toUTCString() : value
        reply.header(name, isAdded && reply.hasHeader(name) ? `${reply.getHeader(name)}, ${text}` : text)
      }
      allowOrigin(config, reply)
    })
  }
}

function parseRule(text: string) {
  const [, action, date, name = '', value = ''] = /^(add|set)(Date)?\s+([\w-]+)\s*:\s*([ -~]*)$/i.exec(text) ?? []
  if (action === undefined)
    throw new ConfigError(`response.http.headers.config has "${text}", which is not of the form "add Name: value"`)
  return { name, value, isDate: date !== undefined, isAdded: action.toLowerCase() === 'add' }
}

function allowOrigin(config: RestConfig, reply: FastifyReply): void {
  // WebGuard, the HTTP server's cross-origin check, has already set `access-control-allow-origin` if it allows the
  // request's origin.
  if (!reply.raw.hasHeader('access-control-allow-origin')) return
  reply.headers({
    'access-control-allow-methods': config['access.control.allow.methods'].join(',') || 'GET,POST,HEAD',
    'access-control-allow-headers': 'Accept,Authorization,Content-Type,Origin,X-Requested-With',
  })
}
