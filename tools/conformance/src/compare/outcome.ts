/** The normalized outcome of a request. */
export type Outcome =
  | { readonly kind: 'answer'; readonly value: Plain }
  /** The broker closed the connection. */
  | { readonly kind: 'closed' }
  /** The broker neither responded nor closed the connection within the timeout. */
  | { readonly kind: 'silence' }
  /**
   * The broker accepted the request, and no response is compared. A request that has no response counts as accepted if
   * the broker responds to the next request on the same connection.
   */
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
