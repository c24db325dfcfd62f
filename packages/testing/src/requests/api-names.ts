import { type ApiSpec, apisByKey } from '@ottla/protocol'
import type * as messages from '@ottla/protocol/messages'

type Messages = typeof messages
type Apis = { [Key in keyof Messages as Key extends `${infer Name}Api` ? Capitalize<Name> : never]: Messages[Key] }

/** Kafka's name for an API, such as `'Produce'` or `'OffsetCommit'`. */
export type ApiName = keyof Apis
/** The decoded request type of an API. */
export type RequestOf<Name extends ApiName> = Apis[Name] extends ApiSpec<infer Request, infer _> ? Request : never
/** The decoded response type of an API. */
export type ResponseOf<Name extends ApiName> = Apis[Name] extends ApiSpec<infer _, infer Response> ? Response : never

export function checkApiName(name: string): void {
  const names = [...apisByKey.values()].map((api) => api.name)
  if (names.includes(name)) return
  const plain = (text: string) =>
    String(text)
      .toLowerCase()
      .replace(/[^a-z]|request$/g, '')
  const meant = names.find((known) => plain(known) === plain(name))
  const hint =
    meant === undefined ? "use a name such as 'Produce', 'Fetch' or 'OffsetCommit'" : `did you mean '${meant}'?`
  throw new TypeError(`'${name}' is not a Kafka API: ${hint}`)
}
