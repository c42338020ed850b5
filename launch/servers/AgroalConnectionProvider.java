package org.hibernate.agroal.internal;

/**
 * Debezium's JDBC sink does not load without this class, its default connection pool. Not every
 * Maven mirror has hibernate-agroal, so the comparisons use Hibernate's c3p0 pool under that name.
 */
public class AgroalConnectionProvider extends org.hibernate.c3p0.internal.C3P0ConnectionProvider {}
