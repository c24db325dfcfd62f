/** The normalized outcome of a request. */
export type Outcome =
  | { readonly kind: 'answer'; readonly value: Plain }
  /** The broker ended the connection. */
  | { readonly kind: 'closed' }
  /** The broker neither responded nor closed the connection within the timeout. */
  | { readonly kind: 'silence' }
  /** A request without a response was accepted: the next request on the connection got a response. */
  | { readonly kind: 'taken' }
  /** The case could not continue, because an earlier response lacked required data. */
  | { readonly kind: 'stuck'; readonly reason: string }

export type Plain = string | number | boolean | null | readonly Plain[] | { readonly [name: string]: Plain }

/** One request of a case, with its outcome. */
export interface Step {
  readonly name: string
  readonly apiKey: number
  readonly version: number
  readonly outcome: Outcome
}
