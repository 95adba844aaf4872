/** What benchmarks and the soak test share: options, and the resource use of real nodes. Needs Linux and a JDK. */
package io.gramme.testkit.measure;
