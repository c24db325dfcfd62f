/**
 * The subset of `@opentelemetry/api` that the client uses. It is declared here so that applications compile without
 * that package.
 */
export interface OpenTelemetryApi {
  readonly trace: {
    getTracer(name: string, version?: string): OpenTelemetryTracer
    // biome-ignore lint/suspicious/noExplicitAny: the context and span types belong to the optional API package
    setSpan(context: any, span: any): any
    // biome-ignore lint/suspicious/noExplicitAny: see above
    getSpanContext(context: any): OpenTelemetrySpanContext | undefined
  }
  readonly context: {
    // biome-ignore lint/suspicious/noExplicitAny: see above
    active(): any
    // biome-ignore lint/suspicious/noExplicitAny: see above
    with<T>(context: any, act: () => T): T
  }
  readonly propagation: {
    // biome-ignore lint/suspicious/noExplicitAny: see above
    inject(context: any, carrier: Record<string, string>): void
    // biome-ignore lint/suspicious/noExplicitAny: see above
    extract(context: any, carrier: Record<string, string>): any
  }
  readonly ROOT_CONTEXT: unknown
}

export interface OpenTelemetrySpanContext {
  readonly traceId: string
  readonly spanId: string
  readonly traceFlags: number
}

export type SpanAttributes = Record<string, string | number | boolean>

export interface OpenTelemetrySpan {
  spanContext(): OpenTelemetrySpanContext
  setAttribute(name: string, value: string | number | boolean): unknown
  setStatus(status: { readonly code: number; readonly message?: string }): unknown
  recordException(error: Error): void
  end(): void
}

export interface OpenTelemetryTracer {
  startSpan(
    name: string,
    options?: {
      readonly kind?: number
      readonly attributes?: SpanAttributes
      // biome-ignore lint/suspicious/noExplicitAny: see above
      readonly links?: any[]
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
