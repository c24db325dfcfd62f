/**
 * The subset of `@opentelemetry/api` that the client uses. It is declared here so that applications compile without
 * that package.
 */
export interface OpenTelemetryApi {
  /** The `trace` export of `@opentelemetry/api`. */
  readonly trace: {
    /** Returns the tracer of a library. */
    getTracer(name: string, version?: string): OpenTelemetryTracer
    /** Returns a context in which this span is active. */
    // biome-ignore lint/suspicious/noExplicitAny: the context and span types belong to the optional API package
    setSpan(context: any, span: any): any
    /** Returns the ids of a context's active span. */
    // biome-ignore lint/suspicious/noExplicitAny: see above
    getSpanContext(context: any): OpenTelemetrySpanContext | undefined
  }
  /** The `context` export of `@opentelemetry/api`. */
  readonly context: {
    /** Returns the current context. */
    // biome-ignore lint/suspicious/noExplicitAny: see above
    active(): any
    /** Calls a function in a context. */
    // biome-ignore lint/suspicious/noExplicitAny: see above
    with<T>(context: any, act: () => T): T
  }
  /** The `propagation` export of `@opentelemetry/api`. */
  readonly propagation: {
    /** Writes a context to headers. */
    // biome-ignore lint/suspicious/noExplicitAny: see above
    inject(context: any, carrier: Record<string, string>): void
    /** Returns a context with the trace that the headers name. */
    // biome-ignore lint/suspicious/noExplicitAny: see above
    extract(context: any, carrier: Record<string, string>): any
  }
  /** The empty context. */
  readonly ROOT_CONTEXT: unknown
}

export interface OpenTelemetrySpanContext {
  /** The id of the trace, in hexadecimal. */
  readonly traceId: string
  /** The id of the span, in hexadecimal. */
  readonly spanId: string
  /** The flags of the trace, such as whether it is sampled. */
  readonly traceFlags: number
}

export type SpanAttributes = Record<string, string | number | boolean>

export interface OpenTelemetrySpan {
  /** Returns the ids of the span. */
  spanContext(): OpenTelemetrySpanContext
  /** Sets an attribute of the span. */
  setAttribute(name: string, value: string | number | boolean): unknown
  /** Sets whether the span has succeeded. */
  setStatus(status: {
    /** A `SpanStatusCode` of OpenTelemetry. */
    readonly code: number
    /** The description of the failure. */
    readonly message?: string
  }): unknown
  /** Adds an error to the span. */
  recordException(error: Error): void
  /** Ends the span. */
  end(): void
}

export interface OpenTelemetryTracer {
  /** Starts a span. */
  startSpan(
    name: string,
    options?: {
      /** A `SpanKind` of OpenTelemetry. */
      readonly kind?: number
      /** The initial attributes of the span. */
      readonly attributes?: SpanAttributes
      /** Links to related spans. */
      // biome-ignore lint/suspicious/noExplicitAny: see above
      readonly links?: any[]
      /** When the span began, in milliseconds since 1970. */
      readonly startTime?: number
    },
    // biome-ignore lint/suspicious/noExplicitAny: see above
    context?: any,
  ): OpenTelemetrySpan
}

/** Loads `@opentelemetry/api` if the application has it installed. */
export function loadOpenTelemetry(): OpenTelemetryApi | undefined {
  // webpack replaces the calls of an imported `createRequire`.
  const { createRequire } = process.getBuiltinModule('node:module')
  // Bundlers that emit CommonJS leave `import.meta` empty.
  const require = createRequire(import.meta.url ?? __filename)
  try {
    return require('@opentelemetry/api') as OpenTelemetryApi
  } catch (error) {
    if ((error as { readonly code?: string }).code === 'MODULE_NOT_FOUND') return undefined
    throw error
  }
}
