import type { IncomingHttpHeaders } from 'node:http'
import { endsWithin } from '@ottla/platform'
import type { Call } from '../calls/call.ts'
import { reads } from '../calls/index.ts'
import { toHttpError } from '../errors.ts'
import type { Gate } from './gate.ts'
import { type SessionInfo, sessionInfo } from './sign-in-routes.ts'

/** The JSON embedded in the page, so that it renders its first view without another request. */
export interface FirstView {
  readonly session: SessionInfo
  /** The result of the view's main read call, for the parameters in the page's URL. */
  readonly answer?: { readonly name: keyof typeof reads; readonly data: unknown } | undefined
}

/**
 * How long to wait for the first view's data before serving the page without it. The page then fetches the data itself.
 */
const WAIT_MS = 250

const readsByPath = new Map<string, keyof typeof reads>([
  ['/', 'overview'],
  ['/topics', 'topics'],
  ['/topic', 'topic'],
  ['/groups', 'groups'],
  ['/group', 'group'],
  ['/brokers', 'brokers'],
])

/**
 * Returns the data to embed in the HTML for the first view. Returns `undefined` if the user navigated from another
 * site, because that request has no session cookie and must not get the CSRF token in a compressed response. The
 * browser then fetches the data separately.
 */
export async function firstView(gate: Gate, headers: IncomingHttpHeaders, url: string): Promise<FirstView | undefined> {
  if (!gate.isSameOrigin(headers)) return undefined
  const session = sessionInfo(gate, headers)
  const [path = '', ...search] = url.split('?')
  const name = readsByPath.get(path)
  const context = session.token === undefined ? undefined : gate.contextOf(headers)
  if (name === undefined || !context?.watch.isCurrent) return { session }
  const { schema, run }: Call = reads[name]
  const given = [...new URLSearchParams(search.join('?'))].filter(([, value]) => value !== '')
  try {
    const reading = run(context, schema.parse(Object.fromEntries(given)) as never)
    const isInTime = await endsWithin(gate.options.platform.clock, WAIT_MS, reading)
    return isInTime ? { session, answer: { name, data: await reading } } : { session }
  } catch (error) {
    // An expected error is not embedded. The browser repeats the API call itself and shows the error.
    if (toHttpError(error) === undefined) throw error
    return { session }
  }
}

/** Formats the first view as an inert JSON script element. `<` is escaped, so that no data can close the element. */
export function asElement(view: FirstView): string {
  return `<script type="application/json" id="first-view">${JSON.stringify(view).replaceAll('<', '\\u003c')}</script>`
}
