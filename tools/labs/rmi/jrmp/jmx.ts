import {
  classFlags,
  describeClass,
  JavaArray,
  JavaObject,
  newJavaObject,
  type JavaValue,
} from './java-values.js';
import { toPlain } from './plain-value.js';
import type { RemoteObject, RmiClient } from './rmi-client.js';
import type { Endpoint } from './transport.js';

const objectName = describeClass(
  'javax.management.ObjectName',
  1081892073854801359n,
  {},
  null,
  classFlags.serializable | classFlags.writeMethod,
);

const bean = 'javax.management.ObjectName name';
const subject = 'javax.security.auth.Subject subject';

/** Reads the management beans of a running JVM, which are remote objects. */
export class JmxConnection {
  private constructor(private readonly connection: RemoteObject) {}

  /** @param credentials user and password, if the JVM requires them */
  static async open(
    client: RmiClient,
    { host, port }: Endpoint,
    credentials?: readonly [string, string],
  ): Promise<JmxConnection> {
    const server = await client.lookup(`//${host.includes(':') ? `[${host}]` : host}:${port}/jmxrmi`);
    const result = await server.call(
      'javax.management.remote.rmi.RMIConnection newClient(Object credentials)',
      credentials === undefined ? null : newStringArray(credentials),
    );
    const connection = await client.open(result);
    await server.release();
    return new JmxConnection(connection);
  }

  /** The names of all beans, for example `java.lang:type=Memory`. */
  async listBeans(): Promise<string[]> {
    const declaration = `Set queryNames(${bean}, java.rmi.MarshalledObject query, ${subject})`;
    const names = toPlain(await this.connection.call(declaration, null, null, null));
    return (Array.isArray(names) ? names.map(String) : []).sort();
  }

  /** @param names the attributes; without them, all that the bean describes */
  async read(beanName: string, names?: readonly string[]): Promise<Readonly<Record<string, unknown>>> {
    const values = await this.connection.call(
      `javax.management.AttributeList getAttributes(${bean}, String[] attributes, ${subject})`,
      newObjectName(beanName),
      newStringArray(names ?? (await this.listAttributes(beanName))),
      null,
    );
    return Object.fromEntries(
      objectsIn(values).map(
        (attribute) => [fieldOf(attribute, 'name'), fieldOf(attribute, 'value')] as const,
      ),
    ) as Record<string, unknown>;
  }

  async close(): Promise<void> {
    await this.connection.call('void close()');
    await this.connection.release();
  }

  private async listAttributes(beanName: string): Promise<string[]> {
    const declaration = `javax.management.MBeanInfo getMBeanInfo(${bean}, ${subject})`;
    const info = await this.connection.call(declaration, newObjectName(beanName), null);
    const attributes = info instanceof JavaObject ? info.field('attributes') : null;
    return objectsIn(attributes).map((attribute) => String(fieldOf(attribute, 'name')));
  }
}

function fieldOf(object: JavaObject, name: string): unknown {
  return toPlain(object.field(name) ?? null);
}

/** The objects in an array or a list. */
function objectsIn(value: JavaValue | undefined): JavaObject[] {
  const elements =
    value instanceof JavaArray
      ? value.elements
      : value instanceof JavaObject
        ? value.annotationOf('java.util.ArrayList')
        : [];
  return [...elements].filter((each) => each instanceof JavaObject);
}

function newObjectName(name: string): JavaObject {
  return newJavaObject(objectName, {}, { [objectName.name]: [name] });
}

function newStringArray(values: readonly string[]): JavaArray {
  return new JavaArray(describeClass('[Ljava.lang.String;', -5921575005990323385n), values);
}
