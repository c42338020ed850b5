// Bindings of MIT Kerberos's GSSAPI library (RFC 2744). The calls block, some of them on the KDC.
import type * as Koffi from 'koffi'
import { messageOf } from '../../base/errors.ts'
import { lazyPackage } from '../../base/lazy-package.ts'

/** A pointer to one of the library's objects. */
type Handle = bigint

type NativeFunction = (...args: unknown[]) => number
/** A handle that the library sets. */
export type Out = [Handle | null]

interface NativeBuffer {
  length: number
  value: Handle | null
}

const LIBRARY = 'libgssapi_krb5.so.2'
const KERBEROS_MECHANISM = bufferOf(Buffer.from('2a864886f712010202', 'hex'))
const HOST_BASED_SERVICE = bufferOf(Buffer.from('2a864886f71201020104', 'hex'))
const USAGES = { initiator: 1, acceptor: 2 }
const INTEGRITY_FLAG = 32
const MAX_NAME_BYTES = 4096
const MAJOR_STATUS = 1
const MINOR_STATUS = 2

/** Each GSSAPI function also has a first parameter for the minor status. */
const GSS_PARAMETERS = {
  import_name: 'Bytes *, Oid *, _Out_ void **',
  display_name: 'void *, _Out_ Bytes *, void *',
  release_name: '_Inout_ void **',
  acquire_cred_from: 'void *, uint32_t, OidSet *, int, Store *, _Out_ void **, void *, void *',
  release_cred: '_Inout_ void **',
  init_sec_context:
    'void *, _Inout_ void **, void *, Oid *, uint32_t, uint32_t, void *, void *, void *, _Out_ Bytes *, void *, void *',
  accept_sec_context:
    '_Inout_ void **, void *, Bytes *, void *, void *, void *, _Out_ Bytes *, void *, void *, void *',
  inquire_context: 'void *, _Out_ void **, void *, void *, void *, void *, void *, void *',
  delete_sec_context: '_Inout_ void **, void *',
  wrap: 'void *, int, uint32_t, Bytes *, void *, _Out_ Bytes *',
  unwrap: 'void *, Bytes *, _Out_ Bytes *, void *, void *',
  display_status: 'uint32_t, int, void *, _Inout_ uint32_t *, _Out_ Bytes *',
  release_buffer: '_Inout_ Bytes *',
}

/** GSSAPI has no functions for the defaults of krb5.conf, or for copying a ticket cache. */
const KRB5_PROTOTYPES = {
  init_context: 'int32_t (_Out_ void **)',
  free_context: 'void (void *)',
  get_error_message: 'void *(void *, int32_t)',
  free_error_message: 'void (void *, void *)',
  get_default_realm: 'int32_t (void *, _Out_ void **)',
  free_default_realm: 'void (void *, void *)',
  free_principal: 'void (void *, void *)',
  kt_default_name: 'int32_t (void *, void *, int)',
  cc_default_name: 'const char *(void *)',
  cc_resolve: 'int32_t (void *, const char *, _Out_ void **)',
  cc_get_principal: 'int32_t (void *, void *, _Out_ void **)',
  cc_initialize: 'int32_t (void *, void *, void *)',
  cc_copy_creds: 'int32_t (void *, void *, void *)',
  cc_close: 'int32_t (void *, void *)',
  cc_destroy: 'int32_t (void *, void *)',
}

const koffi = lazyPackage<typeof Koffi>('koffi')

export class GssapiError extends Error {
  /** The error code of the Kerberos library. */
  readonly status: number

  constructor(message: string, status: number) {
    super(message)
    this.status = status
  }
}

/** Methods throw `GssapiError`. */
export class GssapiLibrary {
  readonly #gss: Record<keyof typeof GSS_PARAMETERS, NativeFunction>
  readonly #krb5: Record<keyof typeof KRB5_PROTOTYPES, NativeFunction>

  /** Throws if the library cannot be loaded. Create only one instance in a process. */
  constructor() {
    const library = loadLibrary()
    const { struct, pointer } = koffi()
    struct('Bytes', { length: 'size_t', value: 'void *' })
    const oid = struct('Oid', { length: 'uint32_t', value: 'void *' })
    struct('OidSet', { count: 'size_t', elements: pointer(oid) })
    const entry = struct({ key: 'const char *', value: 'const char *' })
    struct('Store', { count: 'uint32_t', elements: pointer(entry) })

    this.#gss = mapValues(GSS_PARAMETERS, (name, parameters) =>
      library.func(`uint32_t gss_${name}(_Out_ int32_t *, ${parameters})`),
    )
    this.#krb5 = mapValues(KRB5_PROTOTYPES, (name, prototype) =>
      library.func(prototype.replace('(', `krb5_${name}(`)),
    )
  }

  /** `store` has the keys of MIT's credential store extension, such as `keytab` and `ccache`. */
  acquireCredential(
    role: keyof typeof USAGES,
    principal: string | null,
    store: Readonly<Record<string, string>>,
    stack: DisposableStack,
  ): Handle | null {
    const name = principal === null ? null : this.#importName(principal, null, stack)
    const mechanisms = { count: 1, elements: [KERBEROS_MECHANISM] }
    const elements = Object.entries(store).map(([key, value]) => ({ key, value }))
    const from = { count: elements.length, elements }
    const credential = stack.adopt<Out>([null], (out) => this.#gss.release_cred([0], out))
    this.#call('acquire_cred_from', name, 0, mechanisms, USAGES[role], from, credential, null, null)
    return credential[0]
  }

  /** Like Java's client, it asks for no mutual authentication, so one token suffices. */
  initiate(credential: Handle | null, target: string, context: Out): Buffer {
    using stack = new DisposableStack()
    const name = this.#importName(target, HOST_BASED_SERVICE, stack)
    const request = [credential, context, name, KERBEROS_MECHANISM, INTEGRITY_FLAG, 0]
    return this.#read((token) =>
      this.#call('init_sec_context', ...request, null, null, null, token, null, null),
    )
  }

  accept(credential: Handle | null, token: Buffer, context: Out): Buffer {
    const request = [context, credential, bufferOf(token)]
    return this.#read((reply) =>
      this.#call('accept_sec_context', ...request, null, null, null, reply, null, null, null),
    )
  }

  initiatorOf([context]: Out): string {
    using stack = new DisposableStack()
    const name = stack.adopt<Out>([null], (out) => this.#gss.release_name([0], out))
    this.#call('inquire_context', context, name, null, null, null, null, null, null)
    return this.#read((text) => this.#call('display_name', name[0], text, null)).toString()
  }

  wrap([context]: Out, message: Buffer): Buffer {
    return this.#read((token) => this.#call('wrap', context, 0, 0, bufferOf(message), null, token))
  }

  unwrap([context]: Out, token: Buffer): Buffer {
    return this.#read((message) =>
      this.#call('unwrap', context, bufferOf(token), message, null, null),
    )
  }

  deleteContext(context: Out): void {
    this.#gss.delete_sec_context([0], context, null)
  }

  /** Empty if there is none. */
  defaultRealm(): string {
    using stack = new DisposableStack()
    const context = this.#openKrb5(stack)
    const realm = stack.adopt<Out>([null], ([text]) => this.#krb5.free_default_realm(context, text))
    return this.#krb5.get_default_realm(context, realm) === 0 ? stringAt(realm[0]) : ''
  }

  defaultKeytab(): string {
    using stack = new DisposableStack()
    const name = Buffer.alloc(MAX_NAME_BYTES)
    this.#callKrb5('kt_default_name', this.#openKrb5(stack), name, name.length)
    return name.toString('utf8', 0, name.indexOf(0))
  }

  /** Replaces the contents of the cache `to`. An empty `from` is the user's default cache. */
  copyCache(from: string, to: string): void {
    using stack = new DisposableStack()
    const context = this.#openKrb5(stack)
    const open = (name: unknown): Handle | null => {
      const cache: Out = [null]
      this.#callKrb5('cc_resolve', context, name, cache)
      return stack.adopt(cache[0], (opened) => this.#krb5.cc_close(context, opened))
    }
    const source = open(from === '' ? this.#krb5.cc_default_name(context) : from)
    const copy = open(to)

    const owner = stack.adopt<Out>([null], ([name]) => this.#krb5.free_principal(context, name))
    this.#callKrb5('cc_get_principal', context, source, owner)
    this.#callKrb5('cc_initialize', context, copy, owner[0])
    this.#callKrb5('cc_copy_creds', context, source, copy)
  }

  destroyCache(name: string): void {
    using stack = new DisposableStack()
    const context = this.#openKrb5(stack)
    const cache: Out = [null]
    this.#callKrb5('cc_resolve', context, name, cache)
    this.#krb5.cc_destroy(context, cache[0])
  }

  #importName(text: string, type: object | null, stack: DisposableStack): Handle | null {
    const name = stack.adopt<Out>([null], (out) => this.#gss.release_name([0], out))
    this.#call('import_name', bufferOf(Buffer.from(text)), type, name)
    return name[0]
  }

  /** A status that asks for another token is an error too, because Kerberos needs only one. */
  #call(name: keyof typeof GSS_PARAMETERS, ...args: unknown[]): void {
    const minor: [number] = [0]
    const major = this.#gss[name](minor, ...args)
    if (major === 0) return

    const [status] = minor
    const [code, type] = status === 0 ? [major, MAJOR_STATUS] : [status >>> 0, MINOR_STATUS]
    const text = this.#read((out) => this.#gss.display_status([0], code, type, null, [0], out))
    throw new GssapiError(text.toString(), status)
  }

  /** Copies and releases the buffer that `fill` has the library allocate. */
  #read(fill: (out: NativeBuffer) => void): Buffer {
    const out: NativeBuffer = { length: 0, value: null }
    try {
      fill(out)
      if (out.length === 0) return Buffer.alloc(0)
      return Buffer.from(koffi().decode(out.value, 'uint8_t', out.length) as Uint8Array)
    } finally {
      this.#gss.release_buffer([0], out)
    }
  }

  #openKrb5(stack: DisposableStack): Handle | null {
    const context: Out = [null]
    const status = this.#krb5.init_context(context)
    if (status !== 0) throw this.#krb5Error(null, status)
    return stack.adopt(context[0], (opened) => this.#krb5.free_context(opened))
  }

  #callKrb5(name: keyof typeof KRB5_PROTOTYPES, context: Handle | null, ...args: unknown[]): void {
    const status = this.#krb5[name](context, ...args)
    if (status !== 0) throw this.#krb5Error(context, status)
  }

  #krb5Error(context: Handle | null, status: number): GssapiError {
    const text = this.#krb5.get_error_message(context, status)
    const error = new GssapiError(stringAt(text), status)
    this.#krb5.free_error_message(context, text)
    return error
  }
}

function loadLibrary(): Koffi.LibraryHandle {
  try {
    return koffi().load(LIBRARY)
  } catch (error) {
    throw new Error(
      `Cannot load ${LIBRARY} (${messageOf(error).split('\n')[0]}). ` +
        "Install MIT Kerberos, such as Debian's libgssapi-krb5-2, and Kafkette's optional dependencies",
      { cause: error },
    )
  }
}

function bufferOf(value: Buffer): object {
  return { length: value.length, value }
}

function stringAt(pointer: unknown): string {
  return koffi().decode(pointer, 'char', -1) as string
}

function mapValues<Name extends string>(
  table: Record<Name, string>,
  bind: (name: string, declaration: string) => unknown,
): Record<Name, NativeFunction> {
  const entries = Object.entries<string>(table).map(([name, text]) => [name, bind(name, text)])
  return Object.fromEntries(entries) as Record<Name, NativeFunction>
}
