import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { notify } from '../state.ts'
import { type Parent, Problem } from './layout.tsx'

export type Values = Readonly<Record<string, string>>

export function valuesOf(form: HTMLFormElement): Values {
  return Object.fromEntries(new FormData(form)) as Values
}

/** The browser's own modal dialog, which keeps the focus inside and closes on Escape. */
export function Dialog({
  label,
  onClose,
  look,
  children,
}: Parent & { label: string; onClose: () => void; look?: string }) {
  const dialog = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => dialog.current!.showModal(), [])
  return (
    <dialog ref={dialog} class={look} aria-label={label} onClose={onClose}>
      {children}
    </dialog>
  )
}

interface FormProps extends Parent {
  readonly submit: string
  readonly isDanger?: boolean | undefined
  readonly isDisabled?: boolean | undefined
  readonly onSubmit: (values: Values, form: HTMLFormElement) => Promise<unknown>
  readonly canCancel?: boolean
}

/** A form that shows submission errors and keeps the input. */
export function Form({ submit, isDanger, isDisabled, onSubmit, canCancel, children }: FormProps) {
  const [{ isBusy, error }, setProgress] = useState<{ isBusy?: boolean; error?: string }>({})
  const buttons = useRef<HTMLDivElement>(null)
  // In a long form, the error could be off screen.
  useLayoutEffect(() => void (error && buttons.current!.scrollIntoView({ block: 'nearest' })), [error])
  const send = async (form: HTMLFormElement) => {
    setProgress({ isBusy: true })
    try {
      await onSubmit(valuesOf(form), form)
      setProgress({})
    } catch (rejection) {
      setProgress({ error: (rejection as Error).message })
    }
  }
  return (
    <form
      class="form"
      onSubmit={(event) => {
        event.preventDefault()
        void send(event.currentTarget)
      }}
    >
      {children}
      <Problem text={error} />
      <div class="actions" ref={buttons}>
        {canCancel && (
          <button type="button" onClick={({ currentTarget }) => currentTarget.closest('dialog')?.close()}>
            Cancel
          </button>
        )}
        <button type="submit" class={isDanger ? 'danger' : 'primary'} disabled={isBusy || isDisabled}>
          {submit}
        </button>
      </div>
    </form>
  )
}

interface ActionProps extends Omit<FormProps, 'submit'> {
  readonly label: string
  /** The dialog's heading, if it differs from the label. */
  readonly title?: string
  readonly look?: string
  /** Whether the user may make this change, as `can` reports it. */
  readonly isAllowed: boolean
  /** Is called when the dialog opens or closes. */
  readonly onToggle?: (isOpen: boolean) => void
}

/**
 * A button that opens a dialog to make a change, and shows any text that `onSubmit` returns. Hidden if the user
 * may not make the change.
 */
export function Action({ label, title = label, look, isAllowed, onToggle, onSubmit, children, ...form }: ActionProps) {
  const [isOpen, setIsOpen] = useState(false)
  if (!isAllowed && !isOpen) return null
  const setOpen = (isNowOpen: boolean) => {
    setIsOpen(isNowOpen)
    onToggle?.(isNowOpen)
  }
  const send: FormProps['onSubmit'] = async (values, element) => {
    const result = await onSubmit(values, element)
    element.closest('dialog')?.close()
    notify(typeof result === 'string' ? result : `Done: ${title}`)
  }
  return (
    <>
      <button type="button" class={look} onClick={() => setOpen(true)}>
        {label}
      </button>
      {isOpen && (
        <Dialog label={title} onClose={() => setOpen(false)}>
          <h2>{title}</h2>
          <Form {...form} submit={label} onSubmit={send} canCancel>
            {children}
          </Form>
        </Dialog>
      )}
    </>
  )
}

interface FieldProps {
  readonly label: string
  /** Receives the input's value after each keystroke. */
  readonly onEdit?: (value: string) => void
  readonly [attribute: string]: string | number | boolean | FieldProps['onEdit']
}

/** A labelled form input. All other properties are passed to the `<input>` element. */
export function Field({ label, onEdit, ...input }: FieldProps) {
  return (
    <label>
      {label}
      <input
        autocomplete="off"
        spellcheck={false}
        onInput={({ currentTarget }) => onEdit?.(currentTarget.value)}
        {...input}
      />
    </label>
  )
}

export function Check(props: Parent & { isChecked: boolean; isDisabled?: boolean; onToggle: (isOn: boolean) => void }) {
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={props.isChecked}
        disabled={props.isDisabled ?? false}
        onChange={({ currentTarget }) => props.onToggle(currentTarget.checked)}
      />
      {props.children}
    </label>
  )
}

export function Area({
  label,
  rows = 3,
  ...area
}: {
  label: string
  name: string
  rows?: number
  required?: boolean
  placeholder?: string
  defaultValue?: string
}) {
  return (
    <label>
      {label}
      <textarea spellcheck={false} rows={rows} {...area} />
    </label>
  )
}

interface ChoiceProps {
  readonly label: string
  readonly name: string
  /** The options to choose from. Each is a value, or a pair of a value and its displayed title. */
  readonly of: readonly (string | readonly [value: string, title: string])[]
  readonly initial?: string
  readonly onPick?: (value: string) => void
}

export function Choice({ label, name, of, initial, onPick }: ChoiceProps) {
  const options = of.map((one) => (typeof one === 'string' ? [one, one] : one))
  const [picked, setPicked] = useState(initial ?? options[0]?.[0])
  const pick = (value: string) => {
    setPicked(value)
    onPick?.(value)
  }
  return (
    <label>
      <span>{label}</span>
      <select name={name} aria-label={label} value={picked} onChange={({ currentTarget }) => pick(currentTarget.value)}>
        {options.map(([value, title]) => (
          <option key={value} value={value}>
            {title}
          </option>
        ))}
      </select>
    </label>
  )
}

/** Asks the user to confirm by typing the resource's name. */
export function Confirm({ name }: { name: string }) {
  return <Field label="Type its name to confirm" required pattern={name.replace(/[.\\^$*+?()[\]{}|/]/g, '\\$&')} />
}

/** Parses lines of `name=value` into pairs. */
export function pairsOf(text = ''): [string, string][] {
  return text
    .split(/\r?\n/)
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const at = line.indexOf('=')
      if (at < 1) throw new Error(`'${line}' is not name=value`)
      return [line.slice(0, at).trim(), line.slice(at + 1).trim()]
    })
}

export function numberOf(text: string | undefined): number | undefined {
  return text ? Number(text) : undefined
}
