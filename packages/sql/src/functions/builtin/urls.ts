/** URLs are split as `java.net.URI` splits them. JavaScript's URL class would normalize them and reject relative ones. */
import { EvaluationError, quoteExcerpt } from '../../types/evaluation-error.ts'
import type { Value } from '../../types/value.ts'
import { scalar, strict } from '../definition.ts'

interface UrlParts {
  readonly scheme?: string | undefined
  readonly host?: string | undefined
  readonly port?: string | undefined
  readonly path?: string | undefined
  readonly query?: string | undefined
  readonly fragment?: string | undefined
}

function extracting(part: string, description: string, returns: string, read: (parts: UrlParts) => Value | undefined) {
  const run = (url: string) => read(parseUrl(url)) ?? null
  return scalar(
    `URL_EXTRACT_${part}`,
    `Returns ${description}, or null if there is none.`,
    strict('url STRING', returns, run),
  )
}

export const URL_FUNCTIONS = [
  extracting('PROTOCOL', 'the scheme of a URL', 'STRING', ({ scheme }) => scheme),
  extracting('HOST', 'the host of a URL', 'STRING', ({ host }) => host),
  extracting('PORT', 'the port of a URL', 'INT', ({ port }) => (port ? Number(port) : undefined)),
  extracting('PATH', 'the decoded path of a URL', 'STRING', ({ path }) => path && decodePercent(path)),
  extracting('QUERY', 'the decoded query of a URL', 'STRING', ({ query }) => query && decodePercent(query)),
  extracting(
    'FRAGMENT',
    'the decoded fragment of a URL',
    'STRING',
    ({ fragment }) => fragment && decodePercent(fragment),
  ),
  scalar(
    'URL_EXTRACT_PARAMETER',
    'Returns the decoded value of the first query parameter with a name, or null if there is none.',
    strict('url STRING, name STRING', 'STRING', (url: string, name: string) => {
      for (const parameter of parseUrl(url).query?.split('&') ?? []) {
        const end = parameter.search(/=|$/)
        if (decodePercent(parameter.slice(0, end)) === name) return decodePercent(parameter.slice(end + 1))
      }
      return null
    }),
  ),
  scalar(
    'URL_ENCODE_PARAM',
    'Encodes a string for a query parameter, as an HTML form does.',
    strict('text STRING', 'STRING', (text: string) => new URLSearchParams([['', text]]).toString().slice(1)),
  ),
  scalar(
    'URL_DECODE_PARAM',
    'Decodes a query parameter that an HTML form has encoded.',
    strict('text STRING', 'STRING', (text: string) => {
      if (BAD_ESCAPE.test(text))
        throw new EvaluationError(`${quoteExcerpt(text)} has a % without two hexadecimal digits.`)
      return decodePercent(text.replaceAll('+', ' '))
    }),
  ),
]

const BAD_ESCAPE = /%(?![\da-fA-F]{2})/
const FORBIDDEN_CHARACTER = /[\s\p{Cc}"<>\\^`{|}]/u
const URL_FORM = /^(?:([a-zA-Z][a-zA-Z\d+.-]*):)?(?:\/\/([^/?#]*))?([^?#]*)(?:\?([^#]*))?(?:#(.*))?$/s
const SERVER_FORM = /^(?:[^@]*@)?(\[[\da-fA-F:.]+\]|[a-zA-Z\d.-]+)(?::(\d{0,9}))?$/

function parseUrl(url: string): UrlParts {
  const match = FORBIDDEN_CHARACTER.test(url) || BAD_ESCAPE.test(url) ? null : URL_FORM.exec(url)
  if (match === null) throw new EvaluationError(`${quoteExcerpt(url)} is not a valid URL.`)
  const [, scheme, authority, path, query, fragment] = match
  // A URL such as mailto:a@example.com has only a scheme and a fragment.
  if (scheme !== undefined && authority === undefined && !path?.startsWith('/')) return { scheme, fragment }
  const [, host, port] = SERVER_FORM.exec(authority ?? '') ?? []
  return { scheme, host, port, path, query, fragment }
}

/** Bytes that are not valid UTF-8 become replacement characters. */
function decodePercent(text: string): string {
  return text.replace(/(?:%[\da-fA-F]{2})+/g, (escapes) => Buffer.from(escapes.replaceAll('%', ''), 'hex').toString())
}
